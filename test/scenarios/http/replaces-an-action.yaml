name: A resource takes over the object that an action created, and only the close deletes it
rules: [P4]
policy: { version: 1, environments: { preview: { http_hosts: [api.apps.example] } } }
secrets: { APPS_TOKEN: apps-token-7c41d9 }
plan:
  version: 1
  providers: &providers { http: { apps: { base_url: https://api.apps.example/v1, auth: { bearer_env: APPS_TOKEN } } } }
  changes:
    - id: app
      adapter: http
      op: action
      api: apps
      request: { path: /apps, body: { name: shop, size: 1 } }
      trigger: { commit: "${ctx.git.sha}" }
      outputs: { id: /id }
      undo: { method: DELETE, path: "/apps/{id}" }
steps:
  - open: feat
  - push: true
    plan:
      version: 1
      providers: *providers
      changes:
        - &app
          id: app
          adapter: http
          op: resource
          api: apps
          find: { path: /apps, list_path: /items, match: { name: shop } }
          read: { path: "/apps/{id}" }
          create: { path: /apps }
          update: { method: PATCH }
          fields: { size: 1 }
    expect: { status: complete, writes: 0, drift: [], ledger: { app: ['lockkeeper /apps[name="shop"]'] } }
  - comment: /lockkeeper prune --all
    expect: { status: complete, writes: 0 }
  - close: true
    expect: { status: complete, writes: [DELETE /*/v1/apps/obj_*], ledger: {} }
