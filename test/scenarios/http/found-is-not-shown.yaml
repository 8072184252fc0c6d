name: An HTTP object's values are hidden before adoption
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
    - id: hook
      adapter: http
      op: resource
      api: hooks
      find: { path: "/projects/shop/webhooks", list_path: /items, next: /next, match: { name: one } }
      read: { path: "/projects/shop/webhooks/{id}" }
      create: { method: POST, path: "/projects/shop/webhooks" }
      update: { method: PATCH }
      fields: { url: u }
world:
  - rest.add: { path: /api.hooks.example/v1/projects/shop/webhooks, body: { name: one, url: canary-found-8e1c4b7a60 } }
steps:
  - open: feat
    expect: { status: failed, lines: { hook: { code: ADOPT_REQUIRED } } }
