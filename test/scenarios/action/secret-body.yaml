name: A secret in the body is sent but never shown, and rotating it triggers the action again
rules: [I1]
policy: { version: 1, environments: { preview: { http_hosts: [api.cdn.example] } } }
secrets: { CDN_TOKEN: cdn-token-of-the-house, NOTE: a-note-nobody-may-read }
plan:
  version: 1
  providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
  changes:
    - { id: purge, adapter: http, op: action, api: cdn, path: /purges, body: { why: { secret: env://NOTE } } }
steps:
  - open: feat
    expect: { status: complete, lines: { purge: { status: applied, changes: "!a-note" } } }
  - secrets: { NOTE: another-note-nobody-may-read }
  - push: true
    expect: { status: complete, lines: { purge: applied }, writes: [POST /api.cdn.example/v1/purges] }
  - push: true
    expect: { lines: { purge: unchanged }, writes: 0 }
