name: A one-time request is sent once, and again when its content changes
policy: { version: 1, environments: { preview: { http_hosts: [api.cdn.example] } } }
secrets: { CDN_TOKEN: cdn-token-of-the-house }
plan:
  version: 1
  providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
  changes:
    - { id: purge, adapter: http, op: action, api: cdn, path: /purges, body: { prefix: /one } }
steps:
  - open: feat
    expect:
      status: complete
      lines: { purge: applied }
      writes: [POST /api.cdn.example/v1/purges]
      ledger: { purge: ["lockkeeper action:POST /purges"] }
  - push: true
    expect: { status: complete, lines: { purge: unchanged }, writes: 0 }
  - push: true
    plan:
      version: 1
      providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
      changes:
        - { id: purge, adapter: http, op: action, api: cdn, path: /purges, body: { prefix: /two } }
    expect: { status: complete, lines: { purge: applied }, writes: [POST /api.cdn.example/v1/purges] }
