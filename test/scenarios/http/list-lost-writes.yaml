name: A list that drops the item fails after three writes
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
      parent: { path: /config/other, read_path: /config/auth, method: PUT }
      list_path: /origins
      item: https://pr.example
steps:
  - open: feat
    expect: { status: failed, lines: { origin: { code: PROVIDER_CONFLICT, says: 3 attempts } }, writes: 3 }
