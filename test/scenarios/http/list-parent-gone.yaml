name: A list item counts as removed when its parent is deleted
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.hooks.example, api.login.example] }
    production: { http_hosts: [api.hooks.example, api.login.example] }
world:
  - rest.put: { path: /api.login.example/config/auth, body: { origins: [] } }
plan:
  version: 1
  providers:
    http:
      hooks: { base_url: https://api.hooks.example/v1, auth: { bearer_env: HOOKS_TOKEN } }
      login: { base_url: https://api.login.example, auth: { header: X-Api-Key, value_env: LOGIN_APIKEY } }
  changes:
    - id: origin
      adapter: http
      op: list_item
      api: login
      parent: { path: /config/auth, method: PATCH }
      list_path: /origins
      item: "https://${ctx.scope}.example"
steps:
  - open: feat
    expect: { status: complete }
  - edit: [{ rest.delete: { path: /api.login.example/config/auth } }]
  - close: true
    expect: { status: complete, managed: 0, writes: 0 }
