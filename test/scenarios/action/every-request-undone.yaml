name: A destroy sends the undo of each request that failed its check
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
      expect: { /status: active }
      outputs: { id: /id }
      undo: { path: "/apps/{id}/cancellations" }
steps:
  - open: feat
    expect: { status: failed }
  - push: true
    expect: { status: failed }
  - close: true
    expect:
      status: complete
      lines: { app: destroyed }
      writes: [POST /api.cdn.example/v1/apps/obj_*/cancellations, POST /api.cdn.example/v1/apps/obj_*/cancellations]
      ledger: {}
