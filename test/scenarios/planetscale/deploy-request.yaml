name: A deploy request and its branch go when the pull request is closed, and stay when it is merged
rules: [I2, I3]
secrets: { PLANETSCALE_SERVICE_TOKEN_ID: canary-id-77d0, PLANETSCALE_SERVICE_TOKEN: canary-planetscale-e41b }
settings: { planetscale: { provisionMs: 0 } }
plan:
  version: 1
  providers: { planetscale: { organization: acme, database: storefront } }
  changes:
    - { id: db, adapter: planetscale, op: branch, environments: [preview], keep_after_merge: true }
    - { id: login, adapter: planetscale, op: password, environments: [preview], branch: { from: db.name } }
    - {
        id: request,
        adapter: planetscale,
        op: deploy_request,
        environments: [preview],
        branch: { from: db.name },
        into: main,
      }
steps:
  # A rollback removes both, also after a lost response.
  - open: feat
    chaos: [{ provider: planetscale, on: POST /**/deploy-requests, drop: true }]
    expect: { status: failed, writes: 6 }
  - push: true
    twice: true
    expect: { status: complete, writes: 3, lines: { request: { outputs: { number: 2 } } } }
  - push: true
    expect: { status: complete, writes: [] }
  - close: true
    expect: { status: complete, writes: 3, kept: [] }
  - reopen: true
    expect: { status: complete, writes: 3, lines: { request: { outputs: { number: 3 } } } }
  - merge: true
    expect: { writes: [DELETE /**/passwords/*], comment: needed after the merge }
