name: Undoing an unfinished run is refused and suggests cancel
rules: [P4]
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
    expect: { status: awaiting }
  - command: undo $run
    as: robin
    expect: { exit: 2, code: RUN_NOT_OVER, says: lockkeeper run cancel, writes: 0 }
