name: A failed command is not rolled back, keeps its output out of the comment, and runs again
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
  - jobs: [apply-failed]
  - open: feat
    files: { migrations/001.sql: one }
    expect:
      status: failed
      lines: { db: rolled_back, migrate: { status: failed, code: COMMAND_FAILED, says: lockkeeper run output } }
      notUndone: [command npm run migrate (it was run)]
      comment: [run output, "!the last line"]
  - command: run output $run migrate
    expect: { exit: 0, says: ["DATABASE_URL=[REDACTED]", the last line] }
  - comment: /lockkeeper retry
    expect: { status: complete, ran: ["*"] }
  - jobs: [apply-failed]
  - push: true
    files: { migrations/002.sql: broken }
    expect: { status: failed, lines: { db: unchanged } }
  - push: true
    files: { migrations/002.sql: null }
    expect: { status: complete, ran: ["*"], lines: { migrate: { notes: { because: "~did not succeed" } } } }
