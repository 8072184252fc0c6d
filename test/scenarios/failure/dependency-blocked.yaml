name: A line whose dependency did not finish is skipped with the line that it waits for
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: env, adapter: vercel, op: env, branch: feat, values: { URL: { from: db.connection_string } } }
steps:
  - open: feat
    chaos: [{ provider: neon, on: POST /projects/*/branches, fail: { status: 500 } }]
    expect: { status: failed, lines: { env: { status: skipped } }, vercel: {} }
