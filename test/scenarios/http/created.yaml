name: An object is created, found by name on a later page, and deleted using only the ledger
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.hooks.example, api.login.example] }
    production: { http_hosts: [api.hooks.example, api.login.example] }
settings: { rest: { pageSize: 1 } }
world:
  - rest.add: { path: /api.hooks.example/v1/projects/shop/webhooks, body: { name: theirs } }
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
      outputs: { token: { path: /token, sensitive: true } }
steps:
  - open: feat
    expect:
      status: complete
      lines: { hook: { status: applied, outputs: { id: "~obj_", token: null } } }
      writes: [POST /api.hooks.example/v1/projects/shop/webhooks]
      rest:
        /api.hooks.example/v1/projects/shop/webhooks/theirs: { name: theirs }
        /api.hooks.example/v1/projects/shop/webhooks/pr-1:
          { url: https://pr-1.example/hook, events: [deploy, rollback] }
      ledger: { hook: ['lockkeeper /projects/shop/webhooks[name="pr-1"]'] }
  - push: true
    expect: { status: complete, lines: { hook: unchanged }, writes: 0 }
  - close: true
    plan: none
    expect:
      status: complete
      rest: { /api.hooks.example/v1/projects/shop/webhooks/theirs: { name: theirs } }
