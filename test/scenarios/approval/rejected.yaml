name: A rejected plan ends its run and applies nothing
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
  - command: reject $digest
    as: robin
    expect: { exit: 0, status: rejected, writes: 0, check: failure, neon: [] }
  - command: retry $run
    as: robin
    expect: { exit: 2, code: ENV_NOT_APPROVED }
