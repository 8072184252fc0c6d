name: Plan, apply and destroy wait for busy providers
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: env, adapter: vercel, op: env, values: { DATABASE_URL: { from: db.pooled_connection_string } } }
  - { id: login, adapter: clerk, op: redirect_allow, url: "app://login", depends_on: [env] }
steps:
  - open: feat
    unheard: true
  - command: plan
    chaos:
      - { provider: neon, on: GET /**, times: 12, fail: { status: 423 } }
      - { provider: vercel, on: GET /**, times: 12, fail: { status: 429 } }
      - { provider: clerk, on: GET /**, times: 12, fail: { status: 429, retryAfter: 1 } }
    expect: { status: complete, lines: { db: create, env: pending, login: create } }
  - command: apply
    chaos: &busy
      - { provider: neon, times: 12, fail: { status: 423 } }
      - { provider: vercel, times: 12, fail: { status: 400, code: envs_ongoing_update } }
      - { provider: clerk, times: 12, fail: { status: 429 } }
    expect: { exit: 0, status: complete, lines: { db: applied, env: applied, login: applied } }
  - close: true
    chaos: *busy
    expect: { status: complete, neon: [], clerk: [], vercel: { DATABASE_URL@preview/feat: null } }
