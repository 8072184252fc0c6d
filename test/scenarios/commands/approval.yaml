name: A production command runs only after an approval that shows it and its changed files
rules: [I7]
secrets: { production/DATABASE_URL: CANARY-production-url }
policy:
  version: 1
  environments:
    preview: { commands: {} }
    production:
      {
        commands: {},
        slack: { channel: C0RELEASES },
        approvers:
          [
            { github: robin, aws: "arn:aws:iam::111122223333:user/robin" },
            { github: kim, aws: "arn:aws:iam::111122223333:user/kim" },
          ],
      }
plan:
  - id: migrate
    adapter: command
    op: run
    run: [npm, run, migrate]
    env: { DATABASE_URL: { secret: env://DATABASE_URL } }
    when_changed: [migrations]
steps:
  - main: true
    files: { migrations/001.sql: one }
    expect:
      status: awaiting
      lines: { migrate: run }
      ran: []
      check: { says: [npm run migrate, migrations/001.sql, env.DATABASE_URL] }
      card: npm run migrate
  - command: approve $digest
    as: robin
    expect: { status: complete, ran: [npm run migrate DATABASE_URL=CANARY-production-url] }
  - main: true
    expect: { status: complete, ran: [] }
  - main: true
    files: { migrations/002.sql: two }
    expect: { status: awaiting, check: { says: [migrations/002.sql, "!001.sql"] } }
  - command: show $digest
    expect: { says: [file migrations/002.sql, "!001.sql", "env.DATABASE_URL: (unchanged)"] }
  - secrets: { production/DATABASE_URL: CANARY-another-url }
  - command: approve $digest
    as: robin
    expect: { status: awaiting, ran: [], questions: 2 }
  - jobs: [dies]
  - command: approve $digest
    as: robin
    expect: { status: partial, ran: [npm run migrate DATABASE_URL=CANARY-another-url] }
  - main: true
    expect: { status: awaiting, ran: [], check: { says: [outcome is unknown, Once the plan is approved] } }
  - command: approve $digest
    as: robin
    expect: { status: partial, ran: [] }
  - command: confirm migrate --env production --branch main
    as: robin
    expect: { status: complete, ran: [] }
  - command: confirm migrate --env production --branch main
    as: robin
    expect: { code: USAGE, says: No run is waiting }
