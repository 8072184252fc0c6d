name: An unmapped principal cannot decide and is shown how to add the mapping
rules: [I7]
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
  - command: approve $digest
    as: mallory
    expect: { exit: 2, code: APPROVER_NOT_A_PERSON, says: "user/mallory", writes: 0 }
