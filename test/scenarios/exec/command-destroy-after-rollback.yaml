name: A destroy command runs although a rollback has deleted its database, but not on a renamed production branch
policy: { version: 1, environments: { preview: { commands: {} } } }
secrets: { PLANETSCALE_SERVICE_TOKEN_ID: canary-id-77d0, PLANETSCALE_SERVICE_TOKEN: canary-planetscale-e41b }
plan:
  version: 1
  providers: &providers
    neon: { project: calm-river-12345678 }
    planetscale: { organization: acme, database: storefront }
  changes:
    - { id: db, adapter: neon, op: branch, name: feat }
    - &app {
        id: app,
        adapter: command,
        op: run,
        run: [create],
        destroy: [remove],
        env: { URL: { from: db.connection_string } },
      }
world: [{ planetscale.create: { branch: dev } }]
steps:
  - jobs: [apply-failed]
  - open: feat
    expect: { status: failed, neon: [] }
  - close: true
    expect: { status: complete, ran: ["~remove"], kept: [] }
  - open: other
    plan:
      version: 1
      providers: *providers
      changes:
        - { id: db, adapter: planetscale, op: password, branch: dev }
        - *app
    expect: { status: complete }
  - edit: [{ planetscale.update: { branch: dev, name: live, production: true } }]
  - close: true
    expect: { status: complete, ran: [], kept: ["~branch live is a production branch"] }
