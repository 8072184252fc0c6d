name: A migration runs for a new database and for changed files, and for no other commit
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
steps:
  - open: feat
    files: { migrations/001.sql: one }
    expect: { status: complete, lines: { migrate: applied }, ran: ["~npm run migrate DATABASE_URL=postgres"] }
  - push: true
    files: { README.md: text }
    expect: { status: complete, lines: { migrate: unchanged }, ran: [] }
  - push: true
    files: { migrations/002.sql: two }
    expect:
      lines:
        {
          migrate:
            {
              status: applied,
              notes: { because: watched files changed },
              changes: [file migrations/002.sql, "!001.sql"],
            },
        }
      ran: ["~npm run migrate"]
  - push: true
    files: { migrations/002.sql: null }
    expect: { lines: { migrate: { status: applied, changes: file migrations/002.sql } }, ran: ["*"] }
  - open: other
    files: { migrations/001.sql: one }
    expect: { status: complete, ran: ["*"] }
  - close: true
    expect: { status: complete, kind: destroy, ran: [], ledger: {} }
  - reopen: true
    expect: { status: complete, ran: ["*"] }
