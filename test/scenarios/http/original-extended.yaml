name: Fields that a line gains after its adoption get their original values back, also after a crash
policy: { version: 1, environments: { preview: { http_hosts: [api.apps.example] } } }
secrets: { APPS_TOKEN: apps-token-7c41d9 }
world:
  - rest.put: { path: /api.apps.example/app, body: &theirs { owner: kim, tier: gold, limits: { cpu: 1, disk: 2 } } }
plan: &plan
  version: 1
  providers: { http: { apps: { base_url: https://api.apps.example, auth: { bearer_env: APPS_TOKEN } } } }
  changes:
    - &app
      id: app
      adapter: http
      op: resource
      api: apps
      read: { path: /app }
      create: { method: PUT, path: /app }
      update: { method: PUT }
      fields: { /limits/cpu: 5, tier: { keep: true } }
steps:
  - open: feat
    expect: { status: failed }
  - comment: /lockkeeper adopt app
    expect: { status: complete }
  - push: true
    plan: { <<: *plan, changes: [{ <<: *app, fields: &ours { owner: lee, tier: free, limits: { cpu: 6, disk: 7 } } }] }
    fault: { of: provider.fetch, after: 2, line: app, is: after }
    expect: { status: complete, rest: { /api.apps.example/app: *ours } }
  - close: true
    expect: { status: complete, kept: [~original value restored], rest: { /api.apps.example/app: *theirs } }
