name: A migration is not listed as not undone once its database is deleted
policy:
  version: 1
  environments:
    preview: { commands: {} }
plan:
  - { id: db, adapter: neon, op: branch }
  - id: migrate
    adapter: command
    op: run
    run: ./migrate
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    migrations: [migrations]
    depends_on: [first]
  - id: first
    adapter: command
    op: run
    run: ./first
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    connects_to: DATABASE_URL
    when_changed: []
steps:
  - jobs: [succeeds, apply-failed]
  - open: feat
    files: { migrations/001_a.sql: broken }
    expect: { status: failed, lines: { db: rolled_back, migrate: failed }, notUndone: [], comment: ["!Not undone"] }
  - push: true
    files: { migrations/001_a.sql: one }
    expect: { status: complete, ran: ["*", "*"] }
  # This database stays, and so does whatever the command did to it.
  - jobs: [apply-failed]
  - push: true
    files: { migrations/002_b.sql: broken }
    expect: { status: failed, lines: { db: unchanged }, notUndone: [command ./migrate (it was run)] }
