name: A second plan does not repeat the seed of a shared database, and warns before another one
policy:
  version: 1
  events: { push: [] }
  plans: [{ name: main, path: release.plan.yaml }, { name: data, path: data.plan.yaml }]
  environments:
    preview: { commands: {} }
plan:
  - { id: db, adapter: neon, op: branch, name: shop }
  - {
      id: seed,
      adapter: command,
      op: run,
      run: ./seed,
      once: true,
      env: { URL: { from: db.connection_string }, SET: users },
    }
steps:
  - open: feat
  - push: true
    unheard: true
    files:
      data.plan.yaml: |
        version: 1
        providers: { neon: { project: calm-river-12345678 } }
        changes:
          - { id: data, adapter: neon, op: branch, name: shop }
          - { id: users, adapter: command, op: run, run: ./seed, once: true, env: { URL: { from: data.connection_string }, SET: users } }
          - { id: orders, adapter: command, op: run, run: ./seed, once: true, env: { URL: { from: data.connection_string }, SET: orders } }
  - { command: plan --pr 1 --plan data.plan.yaml, expect: { says: Line orders may seed } }
  - { push: true, expect: { ran: ["~orders"], comment: [Line orders may seed, "!Line users may seed"] } }
