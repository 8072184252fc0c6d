name: A new migration that Drizzle or Django would silently skip gets a warning
policy:
  version: 1
  environments:
    preview: { commands: {} }
    production:
      commands: {}
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
plan:
  - { id: migrate, adapter: command, op: run, run: ./migrate, migrations: db }
steps:
  - { main: true, files: { db/a.sql: a, db/meta/_journal.json: '{"entries":[{"tag":"a","when":900}]}' } }
  - { command: approve $digest, as: robin }
  - { main: true, files: { db/meta/_journal.json: '{"entries":[{"tag":"a","when":1}]}' } }
  - { command: approve $digest, as: robin }
  - main: true
    files: { db/b.sql: b, db/meta/_journal.json: '{"entries":[{"tag":"a","when":1},{"tag":"b","when":2}]}' }
    expect: { status: awaiting, check: { says: [is not above 900] } }
  - { command: reject $digest, as: robin }
  - main: true
    files: { db/meta/_journal.json: '{"entries":[{"tag":"a","when":1},{"tag":"b","when":901}]}' }
    expect: { status: awaiting, warnings: [] }
  - { command: approve $digest, as: robin }
  - main: true
    files: { db/c.sql: c, db/b.down.sql: b }
    expect:
      { warnings: [MIGRATIONS_CHANGED], check: { says: ["c.sql, because Drizzle runs only", lost its journal entry] } }
  - { command: approve $digest, as: robin, expect: { status: complete, warnings: [MIGRATIONS_CHANGED] } }
  - main: true
    plan: [{ id: django, adapter: command, op: run, run: ./manage.py, migrations: app }]
    files: { app/0001_a.py: "from django.db import migrations" }
    expect: { status: awaiting, check: { says: [Django ignores a folder] } }
  - { command: reject $digest, as: robin }
  - { main: true, files: { app/__init__.py: "" }, expect: { status: awaiting, warnings: [] } }
