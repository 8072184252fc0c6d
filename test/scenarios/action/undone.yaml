name: A destroy sends the undo request and removes the action from the ledger
policy: { version: 1, environments: { preview: { http_hosts: [api.cdn.example] } } }
secrets: { CDN_TOKEN: cdn-token-of-the-house }
plan:
  version: 1
  providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
  changes:
    - id: purge
      adapter: http
      op: action
      api: cdn
      path: /purges
      body: { all: true }
      vars: { zone: eu }
      idempotency_key: true
      undo: { path: "/zones/{zone}/restores", body: { reason: closed } }
steps:
  - open: feat
    expect: { status: complete }
  - close: true
    expect:
      kind: destroy
      status: complete
      lines: { purge: destroyed }
      writes: [POST /api.cdn.example/v1/zones/eu/restores]
      ledger: {}
