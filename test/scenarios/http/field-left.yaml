name: A field that leaves the line keeps its value, and that run says so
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
      fields: { size: 1, maintenance: true }
steps:
  - open: feat
  - push: true
    plan: { version: 1, providers: *providers, changes: [{ <<: *app, fields: { size: 1 } }] }
    expect: { status: complete, writes: 0, warnings: [FIELD_LEFT] }
  - push: true
    expect: { status: complete, warnings: [] }
