name: Correcting a migration that left nothing behind keeps the database, unless an earlier job may have begun it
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
    repeatable: true
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    migrations: sql
steps:
  - { open: feat, files: { sql/1_a.sql: a } }
  - jobs: [{ notRun: [sql/1_a.sql, sql/2_b.sql] }]
  - { push: true, files: { sql/2_b.sql: broken }, expect: { status: failed } }
  - { push: true, files: { sql/2_b.sql: b }, expect: { status: complete, writes: 0, warnings: [] } }
  - jobs: [apply-failed, { notRun: [sql/3_c.sql] }]
  - { push: true, files: { sql/3_c.sql: half }, expect: { status: failed } }
  - { push: true, expect: { status: failed } }
  - { push: true, files: { sql/3_c.sql: c }, expect: &rebuilt { lines: { db: { notes: { rebuild: "~was edited" } } } } }
  - jobs: [dies, { notRun: [sql/4_d.sql] }]
  - { push: true, files: { sql/4_d.sql: half }, expect: { status: failed, ran: ["~migrate", "~migrate"] } }
  - { push: true, files: { sql/4_d.sql: d }, expect: *rebuilt }
  - jobs: [{ unfinished: [sql/6_f.sql] }]
  - { push: true, files: { sql/6_f.sql: broken }, expect: { status: failed } }
  - push: true
    files: { sql/5_e.sql: e, sql/6_f.sql: f }
    expect: { status: complete, writes: 0, warnings: [MIGRATIONS_CHANGED], check: { says: [runs twice] } }
  - jobs: [apply-failed]
  - push: true
    files: { sql/7_g.sql: CREATE INDEX CONCURRENTLY }
    expect: { lines: { migrate: { notes: { counts as run: "~7_g.sql" } } } }
  - { push: true, expect: { status: complete, check: { says: [may have half applied] } } }
