name: After a crash a command waits for a person, also across a push, and a confirmation releases it
rules: [P9]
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
  - { id: seed, adapter: command, op: run, run: ./seed, when_changed: [], depends_on: [migrate] }
steps:
  - jobs: [dies]
  - open: feat
    files: { migrations/001.sql: one }
    expect:
      status: partial
      lines:
        {
          db: applied,
          migrate: { status: waiting, code: COMMAND_INTERRUPTED, says: outcome is unknown },
          seed: waiting,
        }
      ran: ["~migrate"]
      comment: [/lockkeeper confirm migrate, outcome is unknown, ended without a result, recreate]
  - push: true
    expect: { status: partial, ran: [] }
  - comment: /lockkeeper confirm migrate
    expect: { status: complete, ran: [./seed] }
  - jobs: [timed-out]
  - push: true
    files: { migrations/002.sql: two }
    expect: { status: partial, lines: { migrate: { says: commands.time_limit } } }
  - push: true
    files: { migrations/003.sql: three }
    expect: { status: partial, ran: [] }
  - comment: /lockkeeper confirm migrate
    expect: { status: complete, ran: ["~migrate"] }
