name: A late opened event applies nothing for a closed pull request
rules: [P6]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    unheard: true
  - edit: [{ github.close: { number: 1 } }]
  - close: true
    expect: { neon: [], writes: 0 }
