name: Changed connection parameters of a PlanetScale password are reported, because only a create uses them
rules: [I1, I3]
secrets: { PLANETSCALE_SERVICE_TOKEN_ID: canary-id-3b7e, PLANETSCALE_SERVICE_TOKEN: canary-token-9c2d }
plan:
  version: 1
  providers: { planetscale: { organization: acme, database: storefront } }
  changes:
    - { id: db, adapter: planetscale, op: branch, name: feat }
    - { id: login, adapter: planetscale, op: password, branch: feat, depends_on: [db] }
steps:
  - open: feat
    expect: { status: complete, warnings: [] }
  - push: true
    plan:
      version: 1
      providers: { planetscale: { organization: acme, database: storefront } }
      changes:
        - { id: db, adapter: planetscale, op: branch, name: feat }
        - id: login
          adapter: planetscale
          op: password
          branch: feat
          depends_on: [db]
          connection_params: sslaccept=strict
    expect: { status: complete, writes: 0, warnings: [{ code: PARAM_IGNORED, says: connection_params }] }
