name: A private address is not reached though policy lists it
policy: { version: 1, environments: { preview: { http_hosts: ["169.254.169.254", "localhost:8080"] } } }
plan:
  version: 1
  providers:
    http:
      hooks: { base_url: "http://169.254.169.254/latest" }
      login: { base_url: "http://localhost:8080" }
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
    - id: origin
      adapter: http
      op: list_item
      api: login
      parent: { path: /config/auth, method: PATCH }
      list_path: /origins
      item: "https://${ctx.scope}.example"
steps:
  - open: feat
    expect: { status: failed, problem: { code: POLICY_DENIED, says: no policy can allow it }, requests: 0 }
