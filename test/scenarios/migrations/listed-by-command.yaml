name: SQL that the command applies on every run starts it again, without a rebuild or a warning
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
    run: ./migrate views/*.sql
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    migrations: sql
steps:
  - { open: feat, files: { sql/1_a.sql: a, views/a.sql: a } }
  - push: true
    files: { views/b.sql: b }
    expect: { lines: { db: unchanged, migrate: applied }, warnings: [] }
  - { push: true, files: { queries/c.sql: c }, expect: { lines: { migrate: unchanged } } }
