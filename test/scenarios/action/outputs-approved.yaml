name: One approval covers an action and a line that needs its output
rules: [I1]
policy:
  version: 1
  environments:
    production:
      { http_hosts: [api.cdn.example], approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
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
  - main: true
    expect: { status: awaiting, lines: { purge: run, note: pending }, writes: 0 }
  - command: approve $digest
    as: robin
    expect: { status: complete, lines: { purge: applied, note: applied } }
  - main: true
    expect: { status: complete, writes: 0 }
