name: Plan, rollback and destroy wait out a pause that is longer than the lease
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: env, adapter: vercel, op: env, values: { DATABASE_URL: { from: db.pooled_connection_string } } }
steps:
  - open: feat
    chaos:
      - { provider: vercel, fail: { status: 400 } }
      - &pause { provider: neon, on: DELETE /**, fail: { status: 429, retryAfter: 2400 } }
    expect: { status: failed, lines: { db: rolled_back }, neon: [] }
  - command: plan
    chaos: [{ provider: neon, on: GET /**, fail: { status: 429, retryAfter: 2400 } }]
    expect: { kind: plan, status: complete, lines: { db: create } }
  - push: true
    expect: { status: complete }
  - close: true
    chaos: [*pause]
    expect: { status: complete, round: 1, neon: [] }
