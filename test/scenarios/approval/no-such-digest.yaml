name: An unknown digest lists the pending requests
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
  - command: approve 000000000000
    as: robin
    expect: { exit: 2, code: QUESTION_UNKNOWN, says: Waiting for approval }
  - command: approve zzz
    as: robin
    expect: { exit: 2, code: USAGE }
