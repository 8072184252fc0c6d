name: A squash on the pull request's base keeps the preview's data
policy:
  version: 1
  events: { push: [] }
  environments:
    preview: { commands: {} }
plan:
  - { id: db, adapter: neon, op: branch, name: staging }
steps:
  - { open: develop, files: { sql/1_a.sql: a, sql/2_b.sql: b } }
  - open: { branch: feat, base: develop }
    files: { sql/1_a.sql: a, sql/2_b.sql: b, sql/3_own.sql: own }
    plan:
      - { id: db, adapter: neon, op: branch, parent: staging }
      - {
          id: migrate,
          adapter: command,
          op: run,
          run: ./migrate,
          migrations: sql,
          env: { URL: { from: db.connection_string } },
        }
  - { push: true, on: develop, files: &squash { sql/1_a.sql: null, sql/2_b.sql: null, sql/0_all.sql: ab } }
  - push: true
    on: feat
    files: *squash
    expect: { status: complete, writes: 0, ran: ["~migrate"], warnings: [MIGRATIONS_CHANGED] }
