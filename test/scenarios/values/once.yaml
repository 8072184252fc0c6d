name: A value returned only on create is written then and kept afterwards
rules: [I1]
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
steps:
  - open: feat
    expect:
      status: complete
      lines: { key: { status: applied, outputs: { secret: null } }, env: applied }
      vercel: { HOOKS@preview/feat: "~tok_", URL@preview/feat: "~https://tok_" }
  - push: true
    expect: { status: complete, lines: { key: unchanged, env: unchanged }, writes: 0 }
