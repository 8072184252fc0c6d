name: environments given as a string is refused with the correct syntax
plan:
  - { id: db, adapter: neon, op: branch, name: feat, environments: preview }
steps:
  - open: feat
    expect: { status: failed, problem: { code: PLAN_INVALID, says: environments }, requests: 0 }
