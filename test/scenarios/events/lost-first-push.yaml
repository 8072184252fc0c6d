name: A repository whose first webhook was lost gets its release, once
rules: [P6]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - main: true
    unheard: true
  - schedule: 15
    expect: { status: awaiting, neon: [] }
  - schedule: 15
  - command: approve $digest1
    as: robin
    expect: { status: complete, neon: [feat] }
