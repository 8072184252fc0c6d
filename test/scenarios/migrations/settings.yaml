name: A migration line runs again when a file that it loads changes
policy:
  version: 1
  events: { push: [] }
  environments:
    preview: { commands: {} }
plan:
  - &db { id: db, adapter: neon, op: branch, name: shop }
  - &migrate
    id: migrate
    adapter: command
    op: run
    run: ./migrate --config=db/own.js
    env: &env { DATABASE_URL: { from: db.direct_connection_string }, TOOL_CONFIG: db/tool.ini }
    migrations: sql
steps:
  - { open: feat, files: { sql/1_a.sql: a } }
  - { push: true, files: { README.md: one, app.js: one }, expect: { ran: [] } }
  - { push: true, files: { knexfile.js: one }, expect: { ran: ["~migrate"], writes: 0, warnings: [] } }
  - { push: true, files: { db/own.js: one }, expect: { ran: ["~migrate"] } }
  - push: true
    plan: [*db, { <<: *migrate, env: { <<: *env, KIND: bigint } }]
    expect: { ran: ["~migrate"], writes: 0, warnings: [{ says: env.KIND }], comment: the tool skips }
  - { push: true, files: { requirements.txt: two }, expect: { ran: ["~migrate"], writes: 0, warnings: [] } }
  - { push: true, files: { sql/2_b.js: 'require("../lib/b")(pgm)', lib/b.js: one }, expect: { warnings: [] } }
  - push: true
    files: { lib/b.js: two }
    expect: { ran: ["~migrate"], writes: 0, warnings: [MIGRATIONS_CHANGED], check: { says: [lib/b.js was edited] } }
  - { push: true, files: { lib/b.js: null }, expect: { writes: 0, check: { says: [lib/b.js was removed] } } }
  - { push: true, files: { db/tool.ini: folder = more }, expect: { ran: ["~migrate"], warnings: [] } }
  - push: true
    files: { more/3_c.sql: c }
    expect:
      {
        ran: ["~migrate"],
        writes: 0,
        warnings: [MIGRATIONS_CHANGED],
        check: { says: [may skip the migrations in more] },
      }
