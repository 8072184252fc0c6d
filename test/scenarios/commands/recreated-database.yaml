name: A recreated database is migrated again, even by a command that only depends on it
rules: [I3]
policy:
  version: 1
  environments:
    preview: { commands: {} }
    production:
      {
        commands: {},
        approvers:
          [
            { github: robin, aws: "arn:aws:iam::111122223333:user/robin" },
            { github: kim, aws: "arn:aws:iam::111122223333:user/kim" },
          ],
      }
plan:
  - &db { id: db, adapter: neon, op: branch }
  - &migrate
    id: migrate
    adapter: command
    op: run
    setup: npm ci
    run: [npm, run, migrate]
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    when_changed: [migrations]
  - { id: seed, adapter: command, op: run, run: ./seed, when_changed: [], depends_on: [db, migrate] }
steps:
  - open: feat
    files: { migrations/001.sql: one }
    expect: { ran: ["~migrate", ./seed] }
  - push: true
    files: { migrations/002.sql: two }
    expect: { ran: ["~migrate"] }
  - comment: /lockkeeper recreate db
    expect: { status: complete, ran: ["~migrate", ./seed], lines: { seed: { notes: { because: "~is new" } } } }
  - comment: /lockkeeper recreate seed
    expect: { status: complete, ran: [./seed] }
  - push: true
    expect: { ran: [] }
