name: A map entry is written by merge patch, never shown, and removed again
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.hooks.example, api.login.example] }
    production: { http_hosts: [api.hooks.example, api.login.example] }
world:
  - rest.put: { path: /api.login.example/config/auth, body: { vars: { OTHER: "1" } } }
plan:
  version: 1
  providers:
    http:
      hooks: { base_url: https://api.hooks.example/v1, auth: { bearer_env: HOOKS_TOKEN } }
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
      value: { secret: env://HOOKS_SIGNING }
steps:
  - open: feat
    expect: { status: complete, lines: { entry: { status: applied, changes: "env://HOOKS_SIGNING" } } }
  - close: true
    expect: { status: complete, rest: { /api.login.example/config/auth: { vars: { OTHER: "1" } } } }
