name: The default branch never rebuilds by itself, even in an unprotected environment
policy:
  version: 1
  events: { push: [preview] }
  environments:
    preview: { commands: {} }
    production:
      commands: {}
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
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
  - { main: true, files: { sql/1_a.sql: a } }
  - main: true
    files: { sql/1_a.sql: edited }
    expect:
      {
        ran: [],
        writes: 0,
        lines: { migrate: { code: MIGRATIONS_CHANGED, says: [the default branch, recreate db, only if its parent] } },
      }
  - command: recreate db --branch main
    expect:
      status: complete
      ran: ["~migrate", ./seed]
      warnings: [{ says: may have inherited, hint: Check the schema }]
  - { main: true, files: { sql/2_b.sql: b }, expect: { status: complete, warnings: [] } }
