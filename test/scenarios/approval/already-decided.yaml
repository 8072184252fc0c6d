name: A user decides an approval request once
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
    as: kim
  - command: reject $digest
    as: kim
    unheard: true
  - command: approve $digest
    as: kim
    expect: { exit: 2, code: ALREADY_DECIDED, writes: 0 }
