name: An object that its line finds in another way stays Lockkeeper's, and is no orphan
rules: [P4]
policy: { version: 1, environments: { preview: { http_hosts: [api.apps.example] } } }
secrets: { APPS_TOKEN: apps-token-7c41d9 }
plan:
  version: 1
  providers: &providers { http: { apps: { base_url: https://api.apps.example/v1, auth: { bearer_env: APPS_TOKEN } } } }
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
steps:
  - open: feat
  - push: true
    plan:
      version: 1
      providers: *providers
      changes: [{ <<: *app, find: { path: "/apps?limit=100", list_path: /items, match: { name: shop } } }]
    expect: { status: complete, writes: 0, drift: [], managed: 1 }
  # Renamed and edited too, so that it has to be adopted.
  - push: true
    plan:
      {
        version: 1,
        providers: *providers,
        changes:
          [
            {
              <<: *app,
              id: web,
              find: { path: "/apps?limit=50", list_path: /items, match: { name: shop } },
              fields: { size: 2 },
            },
          ],
      }
    expect: { lines: { web: { code: ADOPT_REQUIRED } }, drift: [] }
  - comment: /lockkeeper prune --all
    expect: { status: complete, writes: 0 }
  - comment: /lockkeeper adopt web
    expect: { status: complete, writes: [PATCH /*/v1/apps/obj_*], drift: [], managed: 1 }
  - close: true
    expect: { status: complete, writes: [DELETE /*/v1/apps/obj_*], ledger: {} }
