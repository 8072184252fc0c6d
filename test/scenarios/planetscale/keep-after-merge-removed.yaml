name: A branch is deleted after a merge once its line has dropped keep_after_merge
secrets: { PLANETSCALE_SERVICE_TOKEN_ID: canary-id-77d0, PLANETSCALE_SERVICE_TOKEN: canary-planetscale-e41b }
settings: { planetscale: { provisionMs: 0 } }
plan:
  version: 1
  providers: &providers { planetscale: { organization: acme, database: storefront } }
  changes: [{ id: db, adapter: planetscale, op: branch, environments: [preview], keep_after_merge: true }]
steps:
  - open: feat
  - push: true
    plan:
      {
        version: 1,
        providers: *providers,
        changes: [{ id: db, adapter: planetscale, op: branch, environments: [preview] }],
      }
    expect: { status: complete, writes: [] }
  - merge: true
    expect: { writes: [DELETE /**/branches/*] }
