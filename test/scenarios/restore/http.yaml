name: An HTTP resource and a list item get their fields back and lose those the run added
rules: [I1, I2]
policy: { version: 1, environments: { preview: { http_hosts: [api.hooks.example] } } }
world: [{ rest.put: { path: /api.hooks.example/v1/apps/shop, body: { rules: [] } } }]
plan: &first
  version: 1
  rollback: restore
  providers: { http: { hooks: { base_url: https://api.hooks.example/v1, auth: { bearer_env: HOOKS_TOKEN } } } }
  changes:
    - id: hook
      adapter: http
      op: resource
      api: hooks
      find: { path: /webhooks, list_path: /items, match: { name: shop } }
      read: { path: "/webhooks/{id}" }
      create: { method: POST, path: /webhooks }
      update: { method: PATCH }
      fields: { url: old }
    - id: rule
      adapter: http
      op: list_item
      api: hooks
      parent: { path: /apps/shop, method: PATCH }
      list_path: /rules
      key_field: name
      item: { name: a, to: old }
steps:
  - open: feat
    expect: { status: complete }
  - push: true
    plan:
      version: 1
      rollback: restore
      providers: { http: { hooks: { base_url: https://api.hooks.example/v1, auth: { bearer_env: HOOKS_TOKEN } } } }
      changes:
        - id: hook
          adapter: http
          op: resource
          api: hooks
          find: { path: /webhooks, list_path: /items, match: { name: shop } }
          read: { path: "/webhooks/{id}" }
          create: { method: POST, path: /webhooks }
          update: { method: PATCH }
          fields: { url: new, retries: 3 }
        - id: rule
          adapter: http
          op: list_item
          api: hooks
          parent: { path: /apps/shop, method: PATCH }
          list_path: /rules
          key_field: name
          item: { name: a, to: new, weight: 2 }
        - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [hook, rule] }
    chaos: [{ provider: clerk, on: POST /redirect_urls, fail: { status: 422, message: no } }]
    meanwhile:
      at: POST /redirect_urls
      do:
        - edit:
            - rest.set:
                path: /api.hooks.example/v1/apps/shop
                body: { rules: [{ name: a, to: new, weight: 2, owner: kim }] }
    expect:
      status: failed
      lines: { hook: rolled_back, rule: rolled_back }
      rest:
        /api.hooks.example/v1/webhooks/shop: { url: old, retries: null }
        /api.hooks.example/v1/apps/shop: { rules: [{ name: a, to: old, weight: null, owner: kim }] }
  - push: true
    plan: *first
    expect: { status: complete, writes: 0 }
