name: The user who pushed cannot approve
rules: [I7]
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
    as: kim
  - command: approve $digest
    as: kim
    expect: { exit: 2, code: NOT_AN_APPROVER, writes: 0 }
