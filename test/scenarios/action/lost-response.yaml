name: Without an idempotency key, a lost response fails the line and the request is not recorded as sent
policy: { version: 1, environments: { preview: { http_hosts: [api.cdn.example] } } }
secrets: { CDN_TOKEN: cdn-token-of-the-house }
plan:
  version: 1
  providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
  changes:
    - { id: purge, adapter: http, op: action, api: cdn, path: /purges, body: { prefix: /one } }
    - { id: one, adapter: clerk, op: redirect_allow, url: https://one.acme.example/cb }
steps:
  - open: feat
    chaos: [{ provider: rest, on: POST /api.cdn.example/v1/purges, drop: true }]
    expect:
      status: failed
      lines: { purge: { status: failed, code: PROVIDER_TRANSIENT } }
      clerk: []
      ledger: { purge: [] }
  - push: true
    expect: { status: complete, lines: { purge: applied } }
