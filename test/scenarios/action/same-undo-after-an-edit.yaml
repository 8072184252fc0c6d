name: A prune does not send an undo that the edited action still needs
rules: [P4]
policy: { version: 1, environments: { preview: { http_hosts: [api.apps.example] } } }
secrets: { APPS_TOKEN: apps-token-7c41d9 }
plan:
  version: 1
  providers: &providers { http: { apps: { base_url: https://api.apps.example/v1, auth: { bearer_env: APPS_TOKEN } } } }
  changes:
    - &app {
        id: app,
        adapter: http,
        op: action,
        api: apps,
        method: PUT,
        path: /apps/shop,
        body: { size: 1 },
        undo: { method: DELETE, path: /apps/shop },
      }
steps:
  - open: feat
  - push: true
    plan: { version: 1, providers: *providers, changes: [{ <<: *app, method: PATCH, body: { size: 2 } }] }
    expect: { writes: [PATCH /*/v1/apps/shop], drift: [], managed: 1 }
  - push: true
    plan:
      version: 1
      providers: { http: { apps: { base_url: https://api.apps.example/v2, auth: { bearer_env: APPS_TOKEN } } } }
      changes: [*app]
    expect: { writes: [PUT /*/v2/apps/shop], drift: [{ kind: orphan, says: a prune keeps it }] }
  - comment: /lockkeeper prune --all
    expect: { status: failed, lines: { app: { code: RESOURCE_IN_USE } }, writes: 0 }
  - comment: /lockkeeper forget --orphans app
    expect: { status: complete, writes: 0, managed: 1 }
  - close: true
    expect: { status: complete, writes: [DELETE /*/v2/apps/shop], ledger: {} }
