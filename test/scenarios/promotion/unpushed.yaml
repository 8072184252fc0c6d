name: Staging promises its commit only to environments that a push releases, and says who asks for the long soak
rules: [P14]
policy:
  version: 1
  environments:
    staging: {}
    production: { after: { environment: staging, soak: 1h } }
    eu: { after: { environment: staging, soak: 4h } }
plan:
  version: 1
  environments: [staging, production, eu]
  providers: { neon: { project: calm-river-12345678 } }
  changes: [{ id: db, adapter: neon, op: branch, name: "${ctx.env}" }]
steps:
  - main: true
    expect:
      summaries:
        lockkeeper / staging: [["goes on to `production`.", "No push releases `eu`", "which `eu` asks for"]]
  - command: status --env eu
    expect: { says: [is soaking in staging, No push releases eu] }
