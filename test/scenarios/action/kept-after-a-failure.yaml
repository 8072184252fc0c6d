name: A rollback removes created resources and reports the request that it does not undo
rules: [I2]
policy: { version: 1, environments: { preview: { http_hosts: [api.cdn.example] } } }
secrets: { CDN_TOKEN: cdn-token-of-the-house }
plan:
  version: 1
  providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
  changes:
    - { id: purge, adapter: http, op: action, api: cdn, path: /purges, body: { prefix: /one } }
    - { id: one, adapter: clerk, op: redirect_allow, url: https://one.acme.example/cb, depends_on: [purge] }
    - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/cb, depends_on: [one] }
steps:
  - open: feat
    chaos: [{ provider: clerk, on: POST /redirect_urls, skip: 1, fail: { status: 500 } }]
    expect:
      status: failed
      lines: { purge: applied, one: rolled_back, cb: failed }
      notUndone: ["cdn: POST /purges (it was sent)"]
      clerk: []
      ledger: { purge: ["lockkeeper action:POST /purges"] }
  - push: true
    expect: { status: complete, lines: { purge: unchanged, one: applied, cb: applied } }
