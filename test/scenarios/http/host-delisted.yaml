name: A host removed from the policy gets no new resources, but existing ones can be deleted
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
      delete: { method: DELETE }
      fields: { url: u }
steps:
  - open: feat
    expect: { status: complete, managed: 1 }
  - policy:
      version: 1
      environments:
        preview: { http_hosts: [] }
  - push: true
    expect: { status: failed, codes: [POLICY_DENIED], writes: 0 }
  - close: true
    expect: { status: complete, managed: 0, writes: ["DELETE /api.hooks.example/v1/projects/shop/webhooks/*"] }
