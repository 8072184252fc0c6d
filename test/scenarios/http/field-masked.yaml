name: A PUT and its restore keep a field that was added by hand, and a masked one stops the update
policy: { version: 1, environments: { preview: { http_hosts: [api.apps.example] } } }
secrets: { APPS_TOKEN: apps-token-7c41d9 }
plan: &plan
  version: 1
  rollback: restore
  providers: { http: { apps: { base_url: https://api.apps.example/v1, auth: { bearer_env: APPS_TOKEN } } } }
  changes:
    - &app
      id: app
      adapter: http
      op: resource
      api: apps
      find: { path: /apps, list_path: /items, match: { name: shop } }
      read: { path: "/apps/{id}" }
      create: { path: /apps }
      update: { method: PUT }
      fields: { size: 1 }
steps:
  - open: feat
  - edit: [{ rest.set: { in: /api.apps.example/v1/apps, name: shop, body: { owner: kim } } }]
  - push: true
    plan:
      <<: *plan
      changes:
        - { <<: *app, fields: { size: 2 } }
        - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [app] }
    chaos:
      - { provider: rest, on: PUT /api.apps.example/v1/apps/*, drop: true }
      - { provider: clerk, on: POST /redirect_urls, fail: { status: 422 } }
    expect:
      lines: { app: rolled_back }
      warnings: []
      rest: { /api.apps.example/v1/apps/shop: { size: 1, owner: kim } }
  - edit: [{ rest.set: { in: /api.apps.example/v1/apps, name: shop, body: { password: "********" } } }]
  - push: true
    plan: { <<: *plan, rollback: remove, changes: [{ <<: *app, fields: { size: 3 } }] }
    expect:
      notUndone: []
      status: failed
      writes: 0
      lines: { app: { says: could erase } }
  - push: true
    plan: { <<: *plan, changes: [{ <<: *app, fields: { size: 3 }, update: { method: PUT, masked: send } }] }
    expect:
      status: complete
      rest: { /api.apps.example/v1/apps/shop: { size: 3, owner: kim, password: "********" } }
  # This API does not keep what is left out, although the line says so.
  - push: true
    plan: { <<: *plan, changes: [{ <<: *app, fields: { size: 4 }, update: { method: PUT, masked: omit } }] }
    expect: { status: complete, warnings: [FIELD_NOT_KEPT] }
