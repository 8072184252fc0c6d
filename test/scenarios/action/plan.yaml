name: A plan says which requests would be sent, and sends none
rules: [I4]
policy: { version: 1, environments: { preview: { http_hosts: [api.cdn.example] } } }
secrets: { CDN_TOKEN: cdn-token-of-the-house }
plan:
  version: 1
  providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
  changes:
    - { id: purge, adapter: http, op: action, api: cdn, path: /purges, body: { prefix: /one } }
    - { id: one, adapter: clerk, op: redirect_allow, url: https://one.acme.example/cb, depends_on: [purge] }
steps:
  - open: feat
    unheard: true
  - command: plan
    expect: { exit: 0, lines: { purge: run, one: create }, writes: 0, says: ["cdn: POST /purges"] }
