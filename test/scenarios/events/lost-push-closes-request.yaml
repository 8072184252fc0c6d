name: A request closes when a later commit starts no run
rules: [P6]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - main: true
    expect: { status: awaiting }
  - main: true
    plan: none
    unheard: true
  - schedule: 15
    expect: { status: superseded, neon: [] }
