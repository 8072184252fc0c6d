name: A run awaiting approval cannot be retried
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
  - command: retry $run
    as: robin
    expect: { exit: 2, code: RUN_NOT_OVER, says: is waiting for approval }
