name: A request whose outcome a crash lost is undone, though its repeat is refused
rules: [P1]
policy: { version: 1, environments: { preview: { http_hosts: [api.cdn.example] } } }
secrets: { CDN_TOKEN: cdn-token-of-the-house }
plan:
  version: 1
  providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
  changes:
    - {
        id: purge,
        adapter: http,
        op: action,
        api: cdn,
        path: /purges,
        body: { name: one },
        undo: { path: /restores, body: { all: true } },
      }
settings: { rest: { unique: [name] } }
steps:
  - open: feat
    fault: { of: provider.fetch, line: purge, is: after }
    expect: { status: failed }
  - close: true
    expect: { status: complete, writes: [POST /api.cdn.example/v1/restores], ledger: {} }
