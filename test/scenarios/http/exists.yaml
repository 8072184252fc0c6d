name: An existing object is adopted only if it matches the plan or has an override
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
  - rest.add: { path: /api.hooks.example/v1/projects/shop/webhooks, body: { name: pr-1, url: theirs } }
steps:
  - open: feat
    expect: { status: failed, lines: { hook: { status: blocked, code: ADOPT_REQUIRED } }, writes: 0 }
  - edit:
      - rest.set:
          in: /api.hooks.example/v1/projects/shop/webhooks
          name: pr-1
          body: { url: https://pr-1.example/hook, events: [deploy, rollback] }
  - push: true
    expect: { status: complete, writes: 0, ledger: { hook: ['adopted /projects/shop/webhooks[name="pr-1"]'] } }
  - close: true
    expect: { status: complete, writes: 0 }
