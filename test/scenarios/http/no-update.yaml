name: A change that the line cannot update is a plan error, reported before any write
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
      fields: { url: "https://${ctx.scope}.example/hook", events: [deploy, rollback] }
steps:
  - open: feat
    expect: { status: complete }
  - push: true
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
          find:
            { path: "/projects/{project}/webhooks", list_path: /items, next: /next, match: { name: "${ctx.scope}" } }
          read: { path: "/projects/{project}/webhooks/{id}" }
          create:
            { method: POST, path: "/projects/{project}/webhooks", body: { signing: { secret: env://HOOKS_SIGNING } } }
          fields: { url: "https://${ctx.scope}.example/hook", events: [deploy] }

    expect: { status: failed, lines: { hook: { code: PARAM_INVALID, says: has no `update` } }, writes: 0 }
