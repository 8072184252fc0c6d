name: An action whose response differs from expect fails and is sent again
rules: [I1]
policy:
  version: 1
  environments: { preview: { http_hosts: [api.cdn.example] } }
secrets: { CDN_TOKEN: cdn-token-5d1e7a, SIGNING: signing-key-8c2f41 }
plan:
  version: 1
  providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
  changes:
    - id: purge
      adapter: http
      op: action
      api: cdn
      request: { path: /purges, body: { name: { secret: env://SIGNING } } }
      expect: { /name: other }
steps:
  - open: feat
    expect: { status: failed, lines: { purge: { code: PROVIDER_RESPONSE, says: has another value } }, writes: 1 }
  - push: true
    expect: { status: failed, writes: 1 }
