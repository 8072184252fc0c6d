name: A newly declared field is an update, and drift in other fields is still detected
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
steps:
  - open: feat
    expect: { status: complete, lines: { hook: applied } }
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
          update: { method: PATCH }
          fields: { url: "https://${ctx.scope}.example/hook", events: [deploy, rollback], note: ours }
    expect:
      status: complete
      lines: { hook: applied }
      rest: { /api.hooks.example/v1/projects/shop/webhooks/pr-1: { events: [deploy, rollback], note: ours } }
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
          update: { method: PATCH }
          fields: { url: "https://${ctx.scope}.example/hook", events: [deploy, rollback] }
    expect: { status: complete, lines: { hook: unchanged }, writes: 0 }
  - edit:
      - rest.set: { in: /api.hooks.example/v1/projects/shop/webhooks, name: pr-1, body: { url: https://evil.example } }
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
          update: { method: PATCH }
          fields: { url: "https://${ctx.scope}.example/hook", events: [deploy, rollback], note: ours }
    expect: { status: failed, lines: { hook: { status: blocked, code: DRIFT_CHANGED } }, writes: 0 }
