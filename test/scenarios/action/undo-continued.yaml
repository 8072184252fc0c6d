name: A destroy that fails at the second undo request continues there
policy: { version: 1, environments: { preview: { http_hosts: [api.cdn.example] } } }
secrets: { CDN_TOKEN: cdn-token-of-the-house }
plan:
  version: 1
  providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
  changes:
    - id: app
      adapter: http
      op: action
      api: cdn
      trigger: { commit: "${ctx.git.sha}" }
      request: { path: /apps, body: { all: true } }
      outputs: { id: /id }
      undo: { path: "/apps/{id}/cancellations" }
steps:
  - open: feat
  - push: true
    expect: { status: complete }
  - close: true
    chaos: [{ provider: rest, on: POST /api.cdn.example/v1/apps/*/cancellations, skip: 1, fail: { status: 400 } }]
    expect: { status: failed, lines: { app: { status: destroy_failed, code: DESTROY_FAILED } } }
  - minutes: 60
  - schedule: 1
    expect: { kind: destroy, status: complete, writes: [POST /api.cdn.example/v1/apps/obj_*/cancellations], ledger: {} }
