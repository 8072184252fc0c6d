name: Duplicate line ids are refused
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: db, adapter: neon, op: branch, name: other }
steps:
  - open: feat
    expect: { status: failed, problem: { code: PLAN_INVALID, says: db }, requests: 0 }
