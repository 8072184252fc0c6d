name: A change that the migration tool does not notice keeps the database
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
    migrations: [sql, versions, shop/migrations]
steps:
  - { open: feat, unheard: true }
  - push: true
    files:
      sql/1_a.sql: &goose "-- +goose Up\nSELECT 1;"
      versions/a.py: &alembic "revision = 'a'\ndown_revision = None"
      shop/migrations/0001_a.py: a
    expect: { status: complete }
  - push: true
    files:
      sql/1_a.sql: null
      sql/001_renamed.sql: *goose
      versions/a.py: null
      versions/renamed.py: *alembic
    expect: { status: complete, writes: 0, warnings: [] }
  - push: true
    files:
      shop/migrations/0001_squashed.py: "class Migration(Base):\n    replaces = [('shop', '0001_a')]"
    expect: { status: complete, writes: 0, warnings: [MIGRATIONS_CHANGED] }
  - push: true
    files: { shop/migrations/0001_squashed.py: null }
    expect: { status: complete, writes: 0, warnings: [MIGRATIONS_CHANGED] }
  # goose would refuse two files with one number on a new database too.
  - push: true
    files: { sql/001_other.sql: "-- +goose Up" }
    expect: { writes: 0, lines: { migrate: { code: MIGRATIONS_CHANGED } } }
  - { push: true, files: { sql/001_other.sql: null }, expect: { status: complete, writes: 0 } }
  # With another number, it is another migration.
  - push: true
    files: { sql/001_renamed.sql: null, sql/2_renamed.sql: *goose }
    expect: { status: complete, lines: { db: applied } }
  # A failed run does not forget that the file has run under its old name.
  - jobs: [{ notRun: [sql/2_again.sql] }]
  - push: true
    files: { sql/2_renamed.sql: null, sql/2_again.sql: *goose }
    expect: { status: failed, writes: 0 }
  - push: true
    files: { sql/2_again.sql: "-- +goose Up\nSELECT 2;" }
    expect: { status: complete, lines: { db: applied } }
  - push: true
    plan: [*db, { <<: *migrate, run: ./migrate -x data=true }]
    expect: { writes: 0, warnings: [{ code: MIGRATIONS_CHANGED, says: changes its command }] }
  # The parent has run this one, whatever it is called now.
  - { main: true, files: { versions/z.py: &merged "revision = 'z'\ndown_revision = None" } }
  - { open: other, expect: { status: complete } }
  - { push: true, files: { versions/z.py: null, versions/y.py: *merged }, expect: { status: complete, writes: 0 } }
  - push: true
    files: { versions/y.py: "revision = 'z'\ndown_revision = None\nedited" }
    expect: { writes: 0, lines: { migrate: { code: MIGRATIONS_CHANGED } } }
