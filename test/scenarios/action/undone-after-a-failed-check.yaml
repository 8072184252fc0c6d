name: An accepted request that fails its check keeps its idempotency key, and is undone with the outputs that it returned
rules: [I1]
policy: { version: 1, environments: { preview: { http_hosts: [api.cdn.example] } } }
secrets: { CDN_TOKEN: cdn-token-5d1e7a, SIGNING: signing-key-8c2f41 }
plan:
  version: 1
  providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
  changes:
    - id: zone
      adapter: http
      op: action
      api: cdn
      request: { path: /zones, body: { name: shop, key: { secret: env://SIGNING } }, idempotency_key: true }
      expect: { /status: active }
      outputs: { zone: /id, key: /key }
      undo: { path: "/zones/{zone}/cancellations" }
steps:
  - open: feat
    expect:
      status: failed
      lines: { zone: { code: PROVIDER_RESPONSE } }
      notUndone: ["cdn: POST /zones (it was sent)"]
  # With another key, the API would refuse the name as taken.
  - push: true
    expect: { status: failed, lines: { zone: { code: PROVIDER_RESPONSE } }, writes: 1 }
  - close: true
    expect:
      kind: destroy
      status: complete
      lines: { zone: destroyed }
      writes: [POST /api.cdn.example/v1/zones/obj_*/cancellations]
      ledger: {}
