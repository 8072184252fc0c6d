name: A seed runs when it moves to a database that it had only waited for
policy: { version: 1, events: { push: [] }, environments: { preview: { commands: {} } } }
plan:
  - &db { id: db, adapter: neon, op: branch }
  - &demo { <<: *db, id: demo, name: demo }
  - &seed
    id: seed
    adapter: command
    op: run
    run: ./seed
    once: true
    depends_on: [db]
    env: { URL: { from: demo.connection_string } }
steps:
  - open: feat
  - { comment: /lockkeeper recreate db, expect: { ran: [], warnings: [] } }
  - push: true
    plan: [*db, *demo, { <<: *seed, env: { URL: { from: db.connection_string } } }]
    expect: { status: complete, ran: ["~seed"] }
  - { push: true, expect: { ran: [], warnings: [] } }
