name: Preview variables for the Vercel production branch are refused before anything is written
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: env, adapter: vercel, op: env, branch: main, values: { DATABASE_URL: { from: db.connection_string } } }
steps:
  - open: feat
    expect: { status: failed, problem: { code: PARAM_INVALID, says: production branch, hint: --branch }, writes: 0 }
  - command: plan
    expect: { lines: { db: create, env: { status: blocked, code: PARAM_INVALID } } }
