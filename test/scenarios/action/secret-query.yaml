name: A secret in an action's query is masked in errors, and rotating it does not repeat the action
rules: [I1]
policy: { version: 1, environments: { preview: { http_hosts: [app.example] } } }
secrets: { APP_TOKEN: canary-login-3e5a7c9b1d, BYPASS: "canary bypass/1+&=-7c1d9e3f" }
plan:
  - &seed
    id: seed
    adapter: http
    op: action
    api: app
    provider: { base_url: "https://app.example", auth: { bearer_env: APP_TOKEN } }
    request: { path: /seeds, query: { bypass: { secret: env://BYPASS }, rows: 10 } }
steps:
  - open: feat
    chaos: [{ provider: rest, on: POST /**/seeds, fail: { status: 400 } }]
    expect: { lines: { seed: { code: PROVIDER_INVALID } } }
  - push: true
    expect: { status: complete, writes: 1 }
  - secrets: { BYPASS: canary-bypass-second-5b2a8d4e }
  - push: true
    expect: { status: complete, writes: 0 }
  - push: true
    plan: [{ <<: *seed, request: { path: /seeds, query: { bypass: { secret: env://BYPASS }, rows: 20 } } }]
    expect: { status: complete, writes: 1 }
