name: An action's outputs survive a crash, reach later runs and fill in its undo request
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
      request: { path: /purges, body: { name: one }, idempotency_key: true }
      expect: { /name: one }
      outputs: { ticket: /name, id: /id }
      undo: { path: "/purges/{id}/cancellations" }
    - id: note
      adapter: http
      op: action
      api: cdn
      request: { path: /notes, body: { about: { from: purge.ticket } } }
steps:
  - open: feat
    fault: { of: provider.fetch, line: purge, is: after }
    expect: { status: complete, lines: { purge: { outputs: { ticket: one } }, note: applied } }
  - push: true
    expect:
      status: complete
      lines: { purge: { status: unchanged, outputs: { ticket: one } }, note: unchanged }
      writes: 0
  - close: true
    expect: { status: complete, writes: ["POST /api.cdn.example/v1/purges/obj_*/cancellations"] }
