name: A user cannot approve a request after rejecting it
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
  - command: reject $digest
    as: robin
  - command: approve $digest
    as: robin
    expect: { exit: 2, code: QUESTION_UNKNOWN, writes: 0 }
