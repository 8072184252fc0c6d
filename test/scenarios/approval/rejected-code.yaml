name: Approving a rejected plan reports the rejection
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
    as: kim
  - command: reject $digest
    as: alex
    unheard: true
  - command: approve $digest
    as: robin
    expect: { exit: 1, code: REJECTED, says: alex, status: rejected, writes: 0 }
