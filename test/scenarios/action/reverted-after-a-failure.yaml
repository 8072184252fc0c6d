name: A trigger that changes back is sent again after a request that may have run, but not after a refused one
rules: [I1]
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
        method: PUT,
        path: /mode,
        body: { on: 1 },
        expect: { /on: 1 },
      }
steps:
  - open: feat
    expect: { lines: { mode: applied } }
  - push: true
    plan: &second { version: 1, providers: *providers, changes: [{ <<: *mode, body: { on: 2 } }] }
    chaos: [{ provider: rest, on: PUT /api.cdn.example/v1/mode, fail: { status: 422 } }]
    expect: { status: failed, lines: { mode: { code: PROVIDER_INVALID } } }
  - push: true
    plan: *first
    expect: { lines: { mode: unchanged }, writes: 0 }
  - push: true
    plan: *second
    expect:
      { status: failed, lines: { mode: { code: PROVIDER_RESPONSE } }, notUndone: ["cdn: PUT /mode (it was sent)"] }
  - push: true
    plan: *first
    expect: { lines: { mode: applied }, writes: [PUT /api.cdn.example/v1/mode] }
  - push: true
    plan: *second
    chaos: [{ provider: rest, on: PUT /api.cdn.example/v1/mode, drop: true, times: 20 }]
    expect: { status: failed }
  - push: true
    plan: *first
    expect: { lines: { mode: applied }, writes: [PUT /api.cdn.example/v1/mode] }
  - push: true
    expect: { lines: { mode: unchanged }, writes: 0 }
