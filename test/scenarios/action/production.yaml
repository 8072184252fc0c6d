name: In production a request is approved before it is sent
rules: [I7]
policy:
  version: 1
  environments:
    production:
      { http_hosts: [api.cdn.example], approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
secrets: { CDN_TOKEN: cdn-token-of-the-house }
plan:
  version: 1
  providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
  changes:
    - { id: purge, adapter: http, op: action, api: cdn, path: /purges, body: { prefix: /one } }
steps:
  - main: true
    expect: { status: awaiting, lines: { purge: run }, writes: 0, check: { title: 1 to run } }
  - command: approve $digest
    as: robin
    expect: { status: complete, lines: { purge: applied }, writes: [POST /api.cdn.example/v1/purges] }
