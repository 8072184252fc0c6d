name: A database that is shared or has child branches is not rebuilt
policy:
  version: 1
  events: { push: [] }
  environments:
    preview: { commands: {} }
    production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] }
plan:
  - &db { id: db, adapter: neon, op: branch, name: shop }
  - &migrate
    id: migrate
    adapter: command
    op: run
    run: ./migrate
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    migrations: sql
steps:
  - { open: feat, files: { sql/1_a.sql: a }, expect: { comment: [may have skipped files] } }
  - { push: true, expect: { ran: [], comment: [database not checked] } }
  - { command: plan --pr 1, expect: { says: [no watched file] } }
  - { open: other, files: { sql/1_a.sql: a } }
  - push: true
    on: feat
    files: { sql/1_a.sql: edited }
    expect: { ran: [], writes: 0, lines: { migrate: { code: MIGRATIONS_CHANGED, says: [is also used by] } } }
  - close: true
  - push: true
    on: other
    files: { sql/1_a.sql: edited }
    expect: { writes: 0, lines: { migrate: { says: [created by this preview] } } }
  - { push: true, files: { sql/1_a.sql: a } }
  - push: true
    files: { sql/1_a.sql: edited }
    expect:
      { ran: [], writes: 0, lines: { migrate: { code: MIGRATIONS_CHANGED, says: [was not created by this preview] } } }
  - { push: true, plan: [{ <<: *db, name: own }, *migrate], expect: { status: complete, ran: ["~migrate"] } }
  - edit: [{ neon.create: { name: child, parent: own } }]
  - push: true
    plan: [{ <<: *db, name: own }, *migrate]
    files: { sql/1_a.sql: again }
    expect: { ran: [], writes: 0, lines: { migrate: { code: MIGRATIONS_CHANGED, says: [has child branches] } } }
  - { command: forget db --pr 2, expect: { exit: 0, says: forgotten } }
  - push: true
    plan: [{ <<: *db, name: own }, *migrate]
    expect: { ran: [], writes: 0, lines: { migrate: { code: MIGRATIONS_CHANGED, says: [not recorded as created] } } }
