name: An expired approval request ends the run without applying
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
  - schedule: 1500
    expect: { status: expired, writes: 0, check: timed_out }
  - command: approve $digest
    as: robin
    expect: { exit: 2, code: QUESTION_UNKNOWN, writes: 0 }
