name: A rollback waits for busy providers
rules: [I2]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: env, adapter: vercel, op: env, values: { DATABASE_URL: { from: db.pooled_connection_string } } }
  - { id: login, adapter: clerk, op: redirect_allow, url: "app://login", depends_on: [env] }
steps:
  - open: feat
    chaos:
      - { provider: clerk, fail: { status: 400 } }
      - { provider: neon, on: DELETE /**, times: 12, fail: { status: 423 } }
      - { provider: vercel, on: DELETE /**, times: 12, fail: { status: 400, code: envs_ongoing_update } }
    expect: { status: failed, lines: { db: rolled_back, env: rolled_back }, neon: [] }
