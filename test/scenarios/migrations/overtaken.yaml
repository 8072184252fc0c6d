name: An unchanged preview warns once the parent has a newer migration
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
  - { open: feat, files: { sql/1_a.sql: a, sql/2_b.sql: b }, expect: { warnings: [] } }
  - { main: true, files: { sql/2_b.sql: b } }
  - {
      push: true,
      on: feat,
      files: { README.md: a },
      expect: { ran: [], writes: 0, warnings: [{ says: 1_a.sql is older }] },
    }
  - { push: true, files: { sql/1_a.sql: null, sql/3_a.sql: a }, expect: { ran: ["~migrate"], warnings: [] } }
