name: The one-time value of a resource that existed before is unavailable
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.hooks.example, api.login.example] }
    production: { http_hosts: [api.hooks.example, api.login.example] }
settings: { rest: { once: [token] } }
plan:
  version: 1
  providers:
    http: { hooks: { base_url: https://api.hooks.example/v1, auth: { bearer_env: HOOKS_TOKEN } } }
    vercel: { project: storefront, team: acme }
  changes:
    - id: key
      adapter: http
      op: resource
      api: hooks
      find: { path: /keys, list_path: /items, next: /next, match: { name: "${ctx.scope}" } }
      read: { path: "/keys/{id}" }
      create: { method: POST, path: /keys }
      outputs: { secret: { path: /token, sensitive: true, once: true } }
    - id: env
      adapter: vercel
      op: env
      branch: feat
      values: { HOOKS: { from: key.secret }, URL: "https://${lines.key.secret}@api.hooks.example" }
world:
  - rest.add: { path: /api.hooks.example/v1/keys, body: { name: pr-1 } }
steps:
  - open: feat
    expect:
      status: failed
      lines:
        env:
          status: blocked
          code: OUTPUT_UNAVAILABLE
          says: ["secret store", "was created: the variable does not exist for preview"]
      writes: 0
