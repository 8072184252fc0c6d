name: An output that echoes a secret is not stored, and a line that needs it does not wait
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
      outputs: { ticket: /name }
    - id: note
      adapter: http
      op: action
      api: cdn
      request: { path: /notes, body: { about: { from: purge.ticket } } }
steps:
  - open: feat
    expect: { status: failed, lines: { note: { code: OUTPUT_UNAVAILABLE } }, writes: 1 }
