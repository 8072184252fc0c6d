name: A value marked sensitive by a blocked line is masked in earlier results
rules: [I1]
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.hooks.example] }
plan:
  version: 1
  providers:
    http:
      hooks: { base_url: https://api.hooks.example/v1, auth: { bearer_env: HOOKS_TOKEN } }
  changes:
    - id: other
      adapter: http
      op: resource
      api: hooks
      find: { path: "/projects/shop/webhooks", list_path: /items, next: /next, match: { name: two } }
      read: { path: "/projects/shop/webhooks/{id}" }
      create: { method: POST, path: "/projects/shop/webhooks" }
      fields: { url: v }
      outputs: { note: { path: /note } }
    - id: hook
      adapter: http
      op: resource
      api: hooks
      find: { path: "/projects/shop/webhooks", list_path: /items, next: /next, match: { name: one } }
      read: { path: "/projects/shop/webhooks/{id}" }
      create: { method: POST, path: "/projects/shop/webhooks" }
      update: { method: PATCH }
      fields: { url: ours }
      outputs: { word: { path: /word, sensitive: true } }
      depends_on: [other]
world:
  - rest.add:
      { path: /api.hooks.example/v1/projects/shop/webhooks, body: { name: one, url: u, word: canary-found-8e1c4b7a60 } }
  - rest.add:
      path: /api.hooks.example/v1/projects/shop/webhooks
      body: { name: two, url: v, note: see canary-found-8e1c4b7a60 here }
steps:
  - open: feat
    except: { writes: the early line's own result is written before anybody knows the mark }
    expect: { status: failed, lines: { hook: { status: blocked, code: ADOPT_REQUIRED }, other: unchanged } }
