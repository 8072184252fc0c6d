name: An approval for a former default branch releases nothing, and the new branch gets its request
rules: [P6]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - main: true
  - edit: [{ github.defaultBranch: { branch: trunk } }]
  - command: approve $digest
    as: robin
    expect: { status: superseded, neon: [] }
  - schedule: 15
    expect: { status: awaiting }
