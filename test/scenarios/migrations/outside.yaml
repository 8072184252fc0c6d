name: A migration or SQL file that no line accounts for runs the line again, and warns if it was edited
policy:
  version: 1
  events: { push: [] }
  environments:
    preview: { commands: {} }
plan:
  - &db { id: db, adapter: neon, op: branch }
  - &migrate
    id: migrate
    adapter: command
    op: run
    run: ./migrate
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    migrations: db/schema
  - &audit
    id: audit
    adapter: command
    op: run
    run: ./audit
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    when_changed: [db/audit]
steps:
  - main: true
    files: { db/schema/1_a.sql: a, db/data/1_a.sql: a, db/audit/1_a.sql: a, db/view.sql: CREATE VIEW a }
  - { open: feat, expect: { status: complete, warnings: [] } }
  - push: true
    files: { db/data/2_b.sql: b }
    expect: { lines: { migrate: applied }, writes: 0, warnings: [], comment: may not apply db/data/2_b.sql }
  - { push: true, expect: { lines: { migrate: unchanged }, warnings: [] } }
  - push: true
    files: { db/data/2_b.sql: edited }
    expect: { status: complete, writes: 0, warnings: [{ code: MIGRATIONS_CHANGED, says: db/data/2_b.sql }] }
  - push: true
    files: { db/data/2_b.sql: null }
    expect: { status: complete, writes: 0, warnings: [{ code: MIGRATIONS_CHANGED, says: db/data/2_b.sql }] }
  - { push: true, files: { db/audit/1_a.sql: b }, expect: { ran: ["~audit"], warnings: [] } }
  - { push: true, files: { db/view.sql: CREATE VIEW b }, expect: { warnings: [MIGRATIONS_CHANGED] } }
  # A rebuild does not hide an edit.
  - { push: true, files: { db/schema/2_b.sql: b, db/new.sql: CREATE VIEW a }, expect: { warnings: [] } }
  - push: true
    files: { db/schema/2_b.sql: edited, db/new.sql: CREATE VIEW b }
    expect: { lines: { db: applied }, warnings: [{ code: MIGRATIONS_CHANGED, says: db/new.sql }] }
  # Neither does a pattern for everything, or one for an app's code.
  - push: true
    plan: [*db, { <<: *migrate, when_changed: ["**"] }, { <<: *audit, when_changed: [db/audit, src] }]
    files: { src/a.ts: a, src/b.ts: b, src/policy.sql: CREATE POLICY a }
  - push: true
    files: { src/policy.sql: CREATE POLICY b }
    expect: { warnings: [{ code: MIGRATIONS_CHANGED, says: src/policy.sql }] }
  # The advice ends the warning.
  - push: true
    plan: [*db, { <<: *migrate, when_changed: [db/view.sql] }, *audit]
    files: { db/view.sql: CREATE VIEW c }
    expect: { lines: { migrate: applied }, warnings: [] }
  # Another line has applied those edits.
  - push: true
    plan: [*db, { <<: *migrate, when_changed: [db/view.sql] }]
    expect: { status: complete, warnings: [] }
  # A new copy is compared with the commit that the branch started from.
  - open: other
    files: { db/data/1_a.sql: edited }
    expect: { status: complete, warnings: [{ code: MIGRATIONS_CHANGED, says: db/data/1_a.sql }] }
  # A first push that adds such a file says so, and declaring its folder runs the line.
  - open: third
    files: { db/more/3_c.sql: c }
    expect: { status: complete, comment: may not apply db/more/3_c.sql }
  - { push: true, files: { db/schema/4_d.sql: d }, expect: { comment: may not apply db/more/3_c.sql } }
  - push: true
    plan: [*db, { <<: *migrate, migrations: [db/schema, db/more] }, *audit]
    expect: { lines: { db: unchanged, migrate: applied } }
  - { push: true, files: { README.md: a }, expect: { lines: { migrate: unchanged } } }
