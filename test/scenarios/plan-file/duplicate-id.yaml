name: Duplicate line ids are refused
rules: [R1.14, R1.15]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: db, adapter: neon, op: branch, name: other }
steps:
  - open: feat
    expect: { status: failed, problem: { code: PLAN_INVALID, says: db }, requests: 0 }
