name: A warning about migrations is repeated until a run shows it without failing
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
    migrations: sql
  - { id: build, adapter: command, op: run, run: ./build, depends_on: [migrate] }
steps:
  - open: feat
    files: { sql/1_a.js: "exports.up = () => read('views/a.sql')", views/a.sql: a }
    expect: { status: complete, warnings: [] }
  - jobs: [apply-failed, apply-failed]
  - push: true
    files: { views/a.sql: edited }
    expect: { status: failed, warnings: [{ code: MIGRATIONS_CHANGED, says: views/a.sql was edited }] }
  - push: true
    expect:
      status: failed
      warnings: &repeated
        - code: MIGRATIONS_CHANGED
          says: "attempt warned: Line migrate changes files that may have run already: views/a.sql was edited"
  - { push: true, expect: { status: complete, warnings: *repeated, comment: views/a.sql was edited } }
  - { push: true, expect: { status: complete, warnings: [] } }
  # Another line fails after the migration has succeeded.
  - jobs: [succeeds, apply-failed, apply-failed]
  - { push: true, files: { views/a.sql: again }, expect: { status: failed, lines: { build: failed } } }
  - { push: true, expect: { status: failed, lines: { migrate: unchanged }, warnings: *repeated } }
  - { push: true, expect: { status: complete, lines: { migrate: unchanged }, warnings: *repeated } }
  - { push: true, expect: { status: complete, warnings: [] } }
  # The migration is interrupted, and a person confirms it.
  - jobs: [dies]
  - { push: true, files: { views/a.sql: slow }, expect: { lines: { migrate: waiting } } }
  - { push: true, expect: { lines: { migrate: waiting }, warnings: *repeated } }
  - { comment: /lockkeeper confirm migrate, expect: { status: complete, warnings: *repeated } }
  - { push: true, expect: { status: complete, warnings: [] } }
  # The next push arrives during the run.
  - push: true
    files: { views/a.sql: early }
    meanwhile: { at: GET /projects/*/connection_uri, do: [{ push: true }, { minutes: 1 }] }
    expect: { status: complete, warnings: [MIGRATIONS_CHANGED] }
  - { push: true, expect: { status: complete, warnings: [] } }
  # A new database has run the edited file.
  - jobs: [apply-failed]
  - { push: true, files: { views/a.sql: last }, expect: { status: failed } }
  - { comment: /lockkeeper recreate db, expect: { status: complete, warnings: [] } }
  # The correction also renames the line.
  - jobs: [apply-failed]
  - { push: true, files: { views/a.sql: renamed }, expect: { status: failed } }
  - push: true
    plan: [*db, { <<: *migrate, id: schema, run: ./migrate up }]
    expect: { status: complete, comment: "attempt warned: Line migrate" }
