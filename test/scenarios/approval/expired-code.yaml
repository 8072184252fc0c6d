name: A late approval reports that the request expired
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
  - minutes: 1500
  - command: approve $digest
    as: robin
    expect: { exit: 1, code: EXPIRED, status: expired, writes: 0 }
