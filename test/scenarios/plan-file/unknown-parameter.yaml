name: An unknown parameter is refused
plan:
  - { id: db, adapter: neon, op: branch, nmae: feat }
steps:
  - open: feat
    expect: { status: failed, problem: { code: PARAM_INVALID, says: nmae }, requests: 0 }
