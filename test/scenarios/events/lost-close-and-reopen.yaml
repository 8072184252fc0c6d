name: Lost close and reopen events are made up for
rules: [P6]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
  - close: true
    unheard: true
  - schedule: 15
    expect: { status: complete, neon: [] }
  - reopen: true
    unheard: true
  - schedule: 15
    expect: { status: complete, neon: [feat] }
