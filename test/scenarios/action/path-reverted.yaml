name: An action whose path changes back is sent again, unless the other request was refused
policy: { version: 1, environments: { preview: { http_hosts: [api.cdn.example] } } }
secrets: { CDN_TOKEN: cdn-token-5d1e7a }
plan: &first
  version: 1
  providers: &providers
    http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } }
  changes:
    - &mode {
        id: mode,
        adapter: http,
        op: action,
        api: cdn,
        path: /blues,
        body: { all: true },
        undo: { path: /blue-restores, body: { all: true } },
      }
steps:
  - open: feat
  - push: true
    plan:
      &second {
        version: 1,
        providers: *providers,
        changes: [{ <<: *mode, path: /greens, undo: { path: /green-restores, body: { all: true } } }],
      }
    chaos: [{ provider: rest, on: POST /api.cdn.example/v1/greens, fail: { status: 422 } }]
    expect: { status: failed }
  - push: true
    plan: *first
    expect: { lines: { mode: unchanged }, writes: 0 }
  - push: true
    plan: *second
    expect: { lines: { mode: applied } }
  - push: true
    plan: *first
    expect: { lines: { mode: applied }, writes: [POST /api.cdn.example/v1/blues] }
