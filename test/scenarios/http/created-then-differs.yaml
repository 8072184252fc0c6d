name: An object that the API returns in another format is rolled back, and the corrected line owns its own
rules: [I2, I8]
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.hooks.example] }
plan:
  version: 1
  providers: &providers
    http:
      hooks: { base_url: https://api.hooks.example/v1, auth: { bearer_env: HOOKS_TOKEN } }
  changes:
    - id: hook
      adapter: http
      op: resource
      api: hooks
      find: &find { path: /webhooks, list_path: /items, match: { name: "${ctx.scope}" } }
      read: { path: "/webhooks/{id}" }
      create: { path: /webhooks }
      update: { method: PATCH }
      # The API replaces `id` with its own.
      fields: { url: https://shop.example/hook, id: chosen }
steps:
  - open: feat
    expect:
      status: failed
      lines: { hook: { status: failed, code: PROVIDER_RESPONSE, notes: { undone: "~pr-1" } } }
      rest: {}
      managed: 0
  - push: true
    plan:
      version: 1
      providers: *providers
      changes:
        - id: hook
          adapter: http
          op: resource
          api: hooks
          find: *find
          read: { path: "/webhooks/{id}" }
          create: { path: /webhooks }
          update: { method: PATCH }
          fields: { url: https://shop.example/hook }
    expect: { status: complete, lines: { hook: applied }, ledger: { hook: ['lockkeeper /webhooks[name="pr-1"]'] } }
  - close: true
    expect: { status: complete, rest: {}, managed: 0 }
