name: A migration line runs again when its tool’s settings or Django’s packages change
policy:
  version: 1
  events: { push: [] }
  environments:
    preview: { commands: {} }
plan:
  - { id: db, adapter: neon, op: branch, name: shop }
  - id: migrate
    adapter: command
    op: run
    run: ./migrate --config=db/own.js
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    migrations: sql
steps:
  - { open: feat, files: { sql/1_a.sql: a } }
  - { push: true, files: { requirements.txt: one }, expect: { ran: [] } }
  - { push: true, files: { knexfile.js: one }, expect: { ran: ["~migrate"], writes: 0, warnings: [] } }
  - { push: true, files: { db/own.js: one }, expect: { ran: ["~migrate"] } }
  - { push: true, files: { manage.py: one } }
  - { push: true, files: { requirements.txt: two }, expect: { ran: ["~migrate"], writes: 0, warnings: [] } }
