name: Each project's address is added as it appears, also while the run waits for a manual step
secrets: { CLOUDFLARE_API_TOKEN: canary-cloudflare-token }
plan:
  version: 1
  providers:
    vercel: { project: storefront, team: acme }
    cloudflare: { account: 5f1d0c9e8b7a46352413f0e9d8c7b6a5, project: storefront }
  changes:
    - { id: web, adapter: vercel, op: env, values: { MODE: one } }
    - { id: pages, adapter: cloudflare, op: pages_env, vars: { MODE: one } }
    - { id: look, adapter: manual, op: step, title: Try the checkout, instructions: Open the preview. }
steps:
  - open: feat
    expect: { status: partial }
  - edit: [{ cloudflare.deploy: { sha: $sha, branch: feat, state: built } }]
  - schedule: 15
    expect: { comment: ["!Preview"] }
  - edit: [{ cloudflare.deploy: { sha: $sha, branch: feat } }]
  - schedule: 15
    expect:
      comment: "**Preview:** <https://feat.storefront.pages.dev> ([this commit](https://d0000002.storefront.pages.dev))"
  - edit: [{ vercel.finish: { sha: $sha } }]
  - schedule: 15
    expect: { comment: ["**Previews**\n- `web`: <https://", "- `pages`: <https://feat.storefront.pages.dev>"] }
  - schedule: 15
    expect: { requests: 0 }
  - comment: /lockkeeper confirm look
    expect: { status: complete, report: { previews: [{ line: web }, { line: pages }] } }
