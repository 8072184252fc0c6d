name: A destroy sends the undo for each trigger, and reports the request whose response was lost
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
    chaos: [{ provider: rest, on: POST /api.cdn.example/v1/apps, drop: true }]
    expect: { status: failed }
  - push: true
    expect: { status: complete }
  - push: true
    expect: { status: complete }
  - close: true
    expect:
      status: complete
      writes: [POST /api.cdn.example/v1/apps/obj_*/cancellations, POST /api.cdn.example/v1/apps/obj_*/cancellations]
      comment: is recorded for one of its requests
      ledger: {}
