name: An undo request is stored, so it may not contain secrets
rules: [I1]
policy: { version: 1, environments: { preview: { http_hosts: [api.cdn.example] } } }
secrets: { CDN_TOKEN: cdn-token-of-the-house }
plan:
  version: 1
  providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
  changes:
    - {
        id: purge,
        adapter: http,
        op: action,
        api: cdn,
        path: /purges,
        body: { all: true },
        undo: { path: /restores, body: { why: { secret: env://CDN_TOKEN } } },
      }
steps:
  - open: feat
    expect: { status: failed, problem: { code: PARAM_INVALID, says: undo }, writes: 0 }
