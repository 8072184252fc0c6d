name: A destroy whose request is refused keeps the action in its ledger, and the next one sends it again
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
      undo: { path: /restores, body: { all: true } }
steps:
  - open: feat
    expect: { status: complete }
  - close: true
    chaos: [{ provider: rest, on: POST /api.cdn.example/v1/restores, fail: { status: 400 } }]
    expect:
      kind: destroy
      status: failed
      lines: { purge: { status: destroy_failed, code: DESTROY_FAILED } }
      ledger: { purge: ["lockkeeper action:POST /purges"] }
  - minutes: 60
  - schedule: 1
    expect: { kind: destroy, status: complete, ledger: {} }
