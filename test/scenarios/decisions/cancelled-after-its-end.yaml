name: Cancelling a finished run is refused and suggests undo
rules: [P1]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    expect: { status: complete }
  - command: cancel $run
    expect: { exit: 2, code: RUN_OVER, says: lockkeeper run undo, writes: 0 }
