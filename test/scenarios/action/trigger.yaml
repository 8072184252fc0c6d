name: With a trigger, only a change to the trigger resends the request
policy: { version: 1, environments: { preview: { http_hosts: [api.cdn.example] } } }
secrets: { CDN_TOKEN: cdn-token-of-the-house }
plan:
  version: 1
  providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
  changes:
    - { id: purge, adapter: http, op: action, api: cdn, path: /purges, body: { note: one }, trigger: { version: 1 } }
steps:
  - open: feat
    expect: { lines: { purge: applied } }
  - push: true
    plan:
      version: 1
      providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
      changes:
        - id: purge
          adapter: http
          op: action
          api: cdn
          path: /purges
          body: { note: two }
          trigger: { version: 1 }
    expect: { lines: { purge: unchanged }, writes: 0 }
  - push: true
    plan:
      version: 1
      providers: { http: { cdn: { base_url: https://api.cdn.example/v1, auth: { bearer_env: CDN_TOKEN } } } }
      changes:
        - id: purge
          adapter: http
          op: action
          api: cdn
          path: /purges
          body: { note: two }
          trigger: { version: 2 }
    expect: { lines: { purge: applied }, writes: [POST /api.cdn.example/v1/purges] }
