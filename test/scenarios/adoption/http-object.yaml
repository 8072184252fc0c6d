name: An adopted HTTP object is restored to its original fields, including absent ones
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.hooks.example, api.login.example] }
    production: { http_hosts: [api.hooks.example, api.login.example] }
plan:
  version: 1
  providers:
    http:
      hooks: { base_url: https://api.hooks.example/v1, auth: { bearer_env: HOOKS_TOKEN } }
      login: { base_url: https://api.login.example, auth: { header: X-Api-Key, value_env: LOGIN_APIKEY } }
  changes:
    - id: hook
      adapter: http
      op: resource
      api: hooks
      vars: { project: shop }
      find: { path: "/projects/{project}/webhooks", list_path: /items, next: /next, match: { name: "${ctx.scope}" } }
      read: { path: "/projects/{project}/webhooks/{id}" }
      create: { method: POST, path: "/projects/{project}/webhooks", body: { signing: { secret: env://HOOKS_SIGNING } } }
      update: { method: PATCH }
      fields: { url: "https://${ctx.scope}.example/hook", events: [deploy, rollback] }
world:
  - rest.add:
      { path: /api.hooks.example/v1/projects/shop/webhooks, body: { name: pr-1, url: https://canary-found-8e1c4b7a60 } }
steps:
  - open: feat
    expect: { status: failed, lines: { hook: { status: blocked, code: ADOPT_REQUIRED } }, writes: 0 }
  - comment: /lockkeeper adopt hook
    expect:
      status: complete
      writes: ["PATCH /api.hooks.example/v1/projects/shop/webhooks/*"]
      rest: { /api.hooks.example/v1/projects/shop/webhooks/pr-1: { url: https://pr-1.example/hook } }
  - close: true
    expect:
      status: complete
      managed: 0
      kept: ["~original value restored"]
      rest: { /api.hooks.example/v1/projects/shop/webhooks/pr-1: { url: https://canary-found-8e1c4b7a60 } }
