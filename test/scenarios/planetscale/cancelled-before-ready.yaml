name: The next apply waits for a PlanetScale branch whose run was cancelled before it was ready
rules: [I14]
policy:
  {
    version: 1,
    environments: { production: { approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] } },
  }
secrets: { PLANETSCALE_SERVICE_TOKEN_ID: canary-id-77d0, PLANETSCALE_SERVICE_TOKEN: canary-planetscale-e41b }
plan:
  version: 1
  providers: { planetscale: { organization: acme, database: storefront } }
  changes: [{ id: db, adapter: planetscale, op: branch, name: feat }]
settings: { planetscale: { provisionMs: 3000000 } }
steps:
  - open: feat
    meanwhile: { at: POST /**/branches, do: [{ command: cancel $run, as: robin, unheard: true }] }
    expect: { status: cancelled, managed: 1 }
  - push: true
    expect: { status: failed, lines: { db: { code: WAIT_TIMEOUT } }, writes: 0, managed: 1 }
  - minutes: 50
  - push: true
    expect: { status: complete, writes: 0 }
