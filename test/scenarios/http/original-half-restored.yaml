name: What an interrupted restore leaves is not called an outside edit
policy: { version: 1, environments: { preview: { http_hosts: [api.apps.example] } } }
secrets: { APPS_TOKEN: apps-token-7c41d9 }
world: [{ rest.put: { path: /api.apps.example/app, body: { a: 1, b: 1, c: 1 } } }]
plan: &plan
  version: 1
  providers: { http: { apps: { base_url: https://api.apps.example, auth: { bearer_env: APPS_TOKEN } } } }
  changes:
    - &app {
        id: app,
        adapter: http,
        op: resource,
        api: apps,
        read: { path: /app },
        create: { path: /app },
        update: { method: PUT },
        fields: { a: 2 },
      }
steps:
  - open: feat
    expect: { status: failed }
  - comment: /lockkeeper adopt app
    expect: { status: complete }
  - push: true
    plan: { <<: *plan, changes: [{ <<: *app, fields: { a: 2, b: 2 } }] }
    expect: { status: complete }
  - edit: [{ rest.put: { path: /api.apps.example/app, body: { a: 1, b: 2, c: 1 } } }]
  - close: true
    expect:
      {
        status: complete,
        kept: ["~already has its original value, except in `b`"],
        rest: { /api.apps.example/app: { a: 1, b: 2, c: 1 } },
      }
