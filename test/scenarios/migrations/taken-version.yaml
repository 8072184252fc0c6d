name: Renumbering a file keeps the database if the copy came with another file of that version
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
  - { open: feat, unheard: true }
  - { main: true, files: { sql/2_theirs.sql: theirs } }
  - { push: true, on: feat, files: { sql/1_a.sql: a }, expect: { status: complete } }
  - { push: true, files: { sql/2_own.sql: own }, expect: { warnings: [MIGRATIONS_CHANGED] } }
  - { push: true, files: { sql/README.md: notes }, expect: { ran: ["~migrate"] } }
  - { push: true, files: { sql/2_own.sql: null, sql/3_own.sql: own }, expect: { status: complete, writes: 0 } }
