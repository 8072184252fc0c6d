name: An installation refuses a commit that is not on the branch
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    unheard: true
  - command: apply --sha 0123456789012345678901234567890123456789
    expect: { exit: 2, code: COMMIT_NOT_PUSHED, writes: 0 }
