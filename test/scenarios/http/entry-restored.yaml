name: An adopted map entry is restored to its original value
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.login.example] }
world:
  - rest.put: { path: /api.login.example/config/auth, body: { vars: { MODE: theirs, OTHER: "1" } } }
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
      item: MODE
      value: ours
steps:
  - open: feat
    expect: { status: failed, lines: { entry: { code: ADOPT_REQUIRED } }, writes: 0 }
  - comment: /lockkeeper adopt entry
    expect: { status: complete, rest: { /api.login.example/config/auth: { vars: { MODE: ours, OTHER: "1" } } } }
  - close: true
    expect: { status: complete, rest: { /api.login.example/config/auth: { vars: { MODE: theirs, OTHER: "1" } } } }
