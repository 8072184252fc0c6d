name: A failed first run says that its preview stays on the value for all previews
rules: [I5]
policy: { version: 1, environments: { preview: { commands: {} } } }
world: [{ vercel.add: { key: DATABASE_URL, value: staging } }]
plan:
  - { id: db, adapter: neon, op: branch }
  - { id: migrate, adapter: command, op: run, run: ./migrate, depends_on: [db] }
  - id: env
    adapter: vercel
    op: env
    depends_on: [migrate]
    values: { DATABASE_URL: { from: db.connection_string } }
steps:
  - jobs: [apply-failed, apply-failed, succeeds, apply-failed]
  - open: feat
    expect: { status: failed, lines: { env: skipped }, warnings: [VALUE_SHARED], comment: after a failed run }
  - push: true
    chaos: [{ provider: vercel, on: GET /**/env, fail: { status: 403 }, times: 9 }]
    expect: { status: failed, lines: { env: skipped }, warnings: [] }
  - push: true
    expect: { status: complete, warnings: [VALUE_SHARED] }
  - push: true
    files: { app.js: changed }
    expect: { status: failed, lines: { env: skipped }, warnings: [] }
