name: An adopted item's later fields return to what they were when overwritten
policy: { version: 1, environments: { preview: { http_hosts: [api.apps.example] } } }
secrets: { APPS_TOKEN: apps-token-7c41d9 }
world: [{ rest.put: { path: /api.apps.example/app, body: { list: [{ name: x, a: 1, b: 1, c: 1, d: 1 }] } } }]
plan: &plan
  version: 1
  providers: { http: { apps: { base_url: https://api.apps.example, auth: { bearer_env: APPS_TOKEN } } } }
  changes:
    - &app {
        id: app,
        adapter: http,
        op: list_item,
        api: apps,
        parent: { path: /app, method: PUT },
        list_path: /list,
        key_field: name,
        item: { name: x, a: 2 },
      }
steps:
  - open: feat
    expect: { status: failed }
  - comment: /lockkeeper adopt app
    expect: { status: complete }
  - edit: [{ rest.put: { path: /api.apps.example/app, body: { list: [{ name: x, a: 2, b: 3, c: 1, d: 1 }] } } }]
  - push: true
    plan: { <<: *plan, changes: [{ <<: *app, item: { name: x, a: 2, b: 2, c: 2, d: 2 } }] }
    expect: { status: complete }
  - push: true
    plan: { <<: *plan, changes: [{ <<: *app, item: { name: x, a: 2, b: 2 } }] }
    expect: { status: complete }
  - edit: [{ rest.put: { path: /api.apps.example/app, body: { list: [{ name: x, a: 2, b: 2, c: 2, d: 3 }] } } }]
  - close: true
    expect:
      {
        status: complete,
        kept: ["~the outside edit of `d` stays"],
        rest: { /api.apps.example/app: { list: [{ name: x, a: 1, b: 3, c: 1, d: 3 }] } },
      }
