name: Each field of an HTTP resource shows its earlier literal, also after another field was updated
policy: { version: 1, environments: { preview: { http_hosts: [api.hooks.example] } } }
plan:
  version: 1
  providers: &providers
    http: { hooks: { base_url: https://api.hooks.example/v1, auth: { bearer_env: HOOKS_TOKEN } } }
  changes:
    - id: hook
      adapter: http
      op: resource
      api: hooks
      find: &find { path: /webhooks, list_path: /items, match: { name: ours } }
      read: &read { path: "/webhooks/{id}" }
      create: { path: /webhooks }
      update: { method: PATCH }
      fields: { retries: 3, events: [deploy], key: { secret: env://HOOKS_SIGNING } }
steps:
  - open: feat
  - push: true
    plan:
      version: 1
      providers: *providers
      changes:
        - {
            id: hook,
            adapter: http,
            op: resource,
            api: hooks,
            find: *find,
            read: *read,
            create: { path: /webhooks },
            update: { method: PATCH },
            fields: { retries: 5, events: [deploy], key: { secret: env://HOOKS_SIGNING } },
          }
    expect: { comment: ["| `3` | `5` |"] }
  - push: true
    plan:
      version: 1
      providers: *providers
      changes:
        - {
            id: hook,
            adapter: http,
            op: resource,
            api: hooks,
            find: *find,
            read: *read,
            create: { path: /webhooks },
            update: { method: PATCH },
            fields: { retries: 5, events: [rollback], key: none },
          }
    expect: { comment: ['| `["deploy"]` | `["rollback"]` |', "| *(sensitive)* | `none` |"] }
