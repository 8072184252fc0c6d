name: An amended push heals a preview after a failed or interrupted migration, and a rebuild is not repeated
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
  - { id: seed, adapter: command, op: run, run: ./seed, once: true, depends_on: [migrate] }
steps:
  - { open: feat, files: { sql/1_a.sql: a } }
  - jobs: [apply-failed]
  - { push: true, files: { sql/2_b.sql: b, sql/3_c.sql: broken }, expect: { status: failed } }
  - { push: true, files: { sql/2_b.sql: amended }, expect: { status: complete, ran: ["~migrate", ./seed] } }
  - jobs: [dies]
  - { push: true, files: { sql/4_d.sql: slow }, expect: { lines: { migrate: waiting } } }
  - { push: true, files: { sql/4_d.sql: fast }, expect: { status: complete, ran: ["~migrate", ./seed] } }
  - jobs: [init-failed]
  - { push: true, files: { sql/4_d.sql: faster }, expect: { status: failed, neon: ["*"] } }
  - { push: true, expect: { status: complete, ran: ["~migrate", ./seed], writes: 0 } }
  - jobs: [dies]
  - { push: true, files: { sql/5_e.sql: e }, expect: { lines: { migrate: waiting } } }
  - { comment: /lockkeeper recreate db, expect: { status: complete, ran: ["~migrate", ./seed] } }
  - { comment: /lockkeeper undo $run, expect: { writes: 0, notUndone: ["~it was recreated", "~migrate", "~seed"] } }
  # A waiting line names the conflict that running it again would accept.
  - jobs: [dies]
  - { push: true, files: { sql/6_f.sql: f }, expect: { lines: { migrate: waiting } } }
  - { main: true, files: { sql/1_a.sql: a } }
  - push: true
    on: feat
    files: { sql/1_a.sql: edited }
    expect: { lines: { migrate: waiting }, warnings: [MIGRATIONS_CHANGED] }
