name: After a crash before recording, the request is resent with the same idempotency key and takes effect once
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
        idempotency_key: true,
        undo: { path: /restores, body: { all: true } },
      }
settings: { rest: { unique: [name] } } # a second one of that name is refused, unless its key was seen before
steps:
  - open: feat
    fault: { of: provider.fetch, line: purge, is: after }
    expect:
      status: complete
      lines: { purge: applied }
      writes: [POST /api.cdn.example/v1/purges, POST /api.cdn.example/v1/purges]
