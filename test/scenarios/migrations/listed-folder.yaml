name: New or deleted SQL in a folder that the parent's migration lists warns, even on the first push
policy:
  version: 1
  events: { push: [] }
  environments:
    preview: { commands: {} }
plan:
  - { id: db, adapter: neon, op: branch }
  - id: migrate
    adapter: command
    op: run
    run: ./migrate
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    migrations: sql
steps:
  - { main: true, files: { sql/1_a.js: "exports.up = () => readdirSync('views')", views/a.sql: a } }
  - open: feat
    files: { views/b.sql: b }
    expect: { status: complete, warnings: [MIGRATIONS_CHANGED] }
  - { push: true, files: { sql/2_b.js: "exports.up = () => read('views/b.sql')" }, expect: { warnings: [] } }
  - open: other
    files: { views/a.sql: null }
    expect: { status: complete, warnings: [MIGRATIONS_CHANGED] }
