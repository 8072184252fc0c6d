name: A pruned command waits for the action that now writes its app
rules: [P10]
policy: { version: 1, environments: { preview: { commands: {}, http_hosts: [api.apps.example] } } }
secrets: { APPS_TOKEN: apps-token-7c41d9 }
plan:
  - { id: app, adapter: command, op: run, run: ./deploy $APP, destroy: ./remove $APP, env: { APP: shop } }
steps:
  - open: feat
  - push: true
    plan:
      version: 1
      providers: { http: { apps: { base_url: https://api.apps.example/v1, auth: { bearer_env: APPS_TOKEN } } } }
      changes: [{ id: app, adapter: http, op: action, api: apps, method: PUT, path: /apps/shop, body: { size: 1 } }]
    expect: { drift: [{ kind: orphan, says: If line app has taken it over }] }
  - comment: /lockkeeper prune --all
    expect: { status: complete, ran: [] }
  - close: true
    expect: { status: complete, ran: ["~./remove"], ledger: {} }
