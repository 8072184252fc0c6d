name: One comment recreates the database and accepts an edit of the parent’s migration
policy: { version: 1, events: { push: [] }, environments: { preview: { commands: {} } } }
plan:
  - { id: db, adapter: neon, op: branch }
  - {
      id: migrate,
      adapter: command,
      op: run,
      run: ./migrate,
      migrations: sql,
      env: { URL: { from: db.connection_string } },
    }
steps:
  - { main: true, files: { sql/1_a.sql: a } }
  - open: feat
  - push: true
    files: { sql/1_a.sql: edited }
    expect: { ran: [], comment: /lockkeeper apply --recreate db --recreate migrate }
  - { comment: /lockkeeper apply --recreate db --recreate typo, expect: { writes: 0, ran: [] } }
  - { comment: /lockkeeper plan --recreate db, expect: { writes: 0, ran: [] } }
  - { comment: /lockkeeper apply --recreate db --only db, expect: { writes: 0, ran: [] } }
  - comment: /lockkeeper apply --recreate db --recreate migrate
    expect: { status: complete, lines: { db: applied, migrate: applied } }
  - { push: true, expect: { ran: [], warnings: [] } }
  # A later copy lacks whatever made the accepted files fit.
  - edit: [{ neon.delete: { branch: lockkeeper/preview/pr-1 } }]
  - { push: true, expect: { status: complete, warnings: [{ says: sql/1_a.sql was edited }] } }
