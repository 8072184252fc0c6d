name: A stacked pull request warns before it seeds the copy of a seeded database
policy: { version: 1, events: { push: [] }, environments: { preview: { commands: {} } } }
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.git.branch}", parent: "${ctx.git.base_branch}" }
  - { id: seed, adapter: command, op: run, run: ./seed, once: true, env: { URL: { from: db.connection_string } } }
steps:
  - { open: lower, expect: { status: complete, warnings: [] } }
  - { open: { branch: upper, base: lower }, unheard: true }
  - { command: plan --pr 2, expect: { says: Line seed may seed } }
  - { push: true, expect: { ran: ["~seed"], comment: [has seeded its parent] } }
  - { push: true, expect: { ran: [], warnings: [] } }
