name: A stored plan that does not match its digest is never applied
rules: [I7]
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
  - object: { under: plans/, set: { environment: elsewhere } }
  - command: approve $digest
    as: robin
    expect: { status: failed, problem: PLAN_CORRUPT, writes: 0 }
