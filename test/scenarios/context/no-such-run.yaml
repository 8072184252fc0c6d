name: An unknown run cannot be retried
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
  - command: retry 0123456789ab
    expect: { exit: 2, code: NOT_FOUND }
