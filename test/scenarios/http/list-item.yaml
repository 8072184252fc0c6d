name: Adding and removing a list item preserves the other items and their order
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.hooks.example, api.login.example] }
    production: { http_hosts: [api.hooks.example, api.login.example] }
world:
  - rest.put:
      { path: /api.login.example/config/auth, body: { title: main, origins: [https://b.example, https://a.example] } }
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
    expect:
      status: complete
      writes: [PATCH /api.login.example/config/auth]
      rest:
        /api.login.example/config/auth:
          { title: main, origins: [https://b.example, https://a.example, https://pr-1.example] }
  - push: true
    expect: { status: complete, lines: { origin: unchanged }, writes: 0 }
  - close: true
    plan: none
    expect:
      status: complete
      rest: { /api.login.example/config/auth: { title: main, origins: [https://b.example, https://a.example] } }
