name: An object whose run was cancelled before it was ready holds back its dependants until it is
rules: [I14]
policy:
  {
    version: 1,
    environments:
      {
        preview: { http_hosts: [api.apps.example] },
        production:
          {
            http_hosts: [api.apps.example],
            approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }],
          },
      },
  }
secrets: { APPS_TOKEN: apps-token-7c41d9 }
settings: { rest: { readyMs: 3000000 } }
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
      ready: { match: { status: ready } }
    - &warm { id: warm, adapter: http, op: action, api: apps, path: /jobs, body: { all: true }, depends_on: [app] }
steps:
  - open: feat
    meanwhile:
      { at: GET /api.apps.example/v1/apps/*, after: 1, do: [{ command: cancel $run, as: robin, unheard: true }] }
    expect: { status: cancelled, managed: 1 }
  - push: true
    expect: { status: failed, lines: { app: { code: WAIT_TIMEOUT }, warm: skipped }, writes: 0, managed: 1 }
  - push: true
    plan: { version: 1, providers: *providers, changes: [{ <<: *app, fields: { size: 2 } }, *warm] }
    expect: { status: failed, lines: { app: { code: WAIT_TIMEOUT }, warm: skipped }, managed: 1 }
  - minutes: 40
  - push: true
    expect: { status: complete, lines: { warm: applied }, writes: [POST /*/v1/jobs] }
