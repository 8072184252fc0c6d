name: A likely typo in an environment name produces a warning
plan:
  - { id: db, adapter: neon, op: branch, name: feat, environments: [preveiw] }
steps:
  - command: validate
    expect: { exit: 0, says: [PLAN_DOUBTFUL, "is the only line that runs in `preveiw` (did you mean `preview`?)"] }
  - open: feat
    expect: { codes: [PLAN_DOUBTFUL], neon: [] }
