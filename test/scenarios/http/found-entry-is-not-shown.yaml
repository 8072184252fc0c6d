name: A map entry's original value is hidden before adoption and restored afterwards
rules: [I1]
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.login.example] }
world:
  - rest.put: { path: /api.login.example/config/auth, body: { vars: { SIGNING: canary-found-8e1c4b7a60 } } }
plan:
  version: 1
  providers:
    http:
      login: { base_url: https://api.login.example, auth: { header: X-Api-Key, value_env: LOGIN_APIKEY } }
  changes:
    - id: entry
      adapter: http
      op: list_item
      api: login
      parent: { path: /config/auth, method: PATCH }
      shape: map
      list_path: /vars
      item: SIGNING
      value: ours
steps:
  - open: feat
    expect: { status: failed, lines: { entry: { status: blocked, code: ADOPT_REQUIRED } }, writes: 0 }
  - comment: /lockkeeper adopt entry
    expect: { status: complete, rest: { /api.login.example/config/auth: { vars: { SIGNING: ours } } } }
  - close: true
    expect:
      { status: complete, rest: { /api.login.example/config/auth: { vars: { SIGNING: canary-found-8e1c4b7a60 } } } }
