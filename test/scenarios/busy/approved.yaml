name: An approved release waits for a busy provider without a second approval
rules: [I7]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: env, adapter: vercel, op: env, values: { DATABASE_URL: { from: db.pooled_connection_string } } }
settings: { neon: { operationMs: 12000 } }
steps:
  - main: true
    expect: { status: awaiting }
  - command: approve $digest
    as: robin
    chaos: [{ provider: vercel, times: 12, fail: { status: 400, code: envs_ongoing_update } }]
    expect: { status: complete, questions: 1, lines: { db: { status: applied, changes: create }, env: applied } }
