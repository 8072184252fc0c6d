name: A provider that refuses to list deployments costs a run only its address, and is not polled for ever
secrets: { CLOUDFLARE_API_TOKEN: canary-cloudflare-token }
plan:
  version: 1
  providers:
    cloudflare: { account: 5f1d0c9e8b7a46352413f0e9d8c7b6a5, project: storefront }
  changes: [{ id: pages, adapter: cloudflare, op: pages_env, vars: { MODE: one } }]
steps:
  - open: feat
    chaos: [{ provider: cloudflare, on: GET /**/deployments, fail: { status: 403 } }]
    expect: { status: complete, round: 1, lines: { pages: { status: applied, code: null } }, comment: ["!Preview"] }
  - minutes: 121
  - schedule: 15
  - schedule: 15
    expect: { requests: 0 }
