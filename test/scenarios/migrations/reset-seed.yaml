name: Seeding a shared database after its reset gives no warning
policy: { version: 1, events: { push: [] }, environments: { preview: { commands: {} } } }
plan:
  - { id: db, adapter: neon, op: branch, name: shop, reset_on: one }
  - &seed { id: seed, adapter: command, op: run, run: ./seed, once: true, env: { URL: { from: db.connection_string } } }
steps:
  - open: first
  - { open: second, expect: { ran: [] } }
  - push: true
    on: first
    plan: [{ id: db, adapter: neon, op: branch, name: shop, reset_on: two }, *seed]
    expect: { ran: ["~seed"], warnings: [] }
