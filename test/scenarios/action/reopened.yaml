name: An action undone by a destroy runs again when the pull request is reopened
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
      body: { name: purge }
      idempotency_key: true
      undo: { path: /restores, body: { name: restore } }
steps:
  - open: feat
    expect: { status: complete, writes: [POST /api.cdn.example/v1/purges] }
  - close: true
    expect: { kind: destroy, status: complete, writes: [POST /api.cdn.example/v1/restores], ledger: {} }
  - edit: [{ rest.set: { in: /api.cdn.example/v1/purges, name: purge, body: { name: the first } } }]
  - reopen: true
    expect:
      status: complete
      lines: { purge: applied }
      rest:
        /api.cdn.example/v1/purges/the first: {}
        /api.cdn.example/v1/purges/purge: {}
        /api.cdn.example/v1/restores/restore: {}
