name: A preview's comment shows what each push did to the database, until that database is gone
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
  - { id: dns, adapter: clerk, op: redirect_allow, url: https://acme.example/cb, depends_on: [migrate] }
steps:
  - migrates: [{ drops: [users.gone] }]
  - open: feat
    files: { sql/1_a.sql: a }
    chaos: [{ provider: clerk, on: POST /redirect_urls, fail: { status: 422, message: no } }]
    expect: { status: failed, neon: [], comment: [a database that was deleted again, "!users.gone"] }
  - migrates: [{ drops: [users.legacy] }]
  - push: true
    expect: { status: complete, comment: [&legacy "dropped `users.legacy`, about 50,000 rows", "!users.gone"] }
  - push: true
    twice: true
    files: { app/index.js: two }
    expect: { ran: [], comment: [*legacy, "Earlier, for commit"], check: { says: *legacy } }
  - migrates: [{ adds: [users.bio] }]
  - { push: true, files: { sql/2_b.sql: b }, expect: { comment: [*legacy, "It added `users.bio`"] } }
  - migrates: [{ unread: the server refused the connection }]
  - push: true
    files: { sql/3_c.sql: c }
    expect:
      comment: [*legacy, users.bio, "unknown, because the server refused the connection"]
      lines: { migrate: { report: { earlierSchemas: { runs: [{}, {}] } } } }
  - migrates: [{ adds: [users.about] }]
  - push: true
    files: { sql/1_a.sql: edited }
    expect: { comment: [rebuild, "added `users.about`", "!users.legacy", "!users.bio"] }
