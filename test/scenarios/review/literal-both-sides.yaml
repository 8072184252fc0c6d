name: A literal that Lockkeeper wrote shows both sides, for every provider of variables
secrets: { CLOUDFLARE_API_TOKEN: canary-cloudflare-token, NETLIFY_AUTH_TOKEN: canary-netlify-token }
plan:
  version: 1
  providers: &providers
    vercel: { project: storefront }
    netlify: { site: 3970e0fe-8564-4903-9a55-c5f8de49fb8b }
    cloudflare: { account: 5f1d0c9e8b7a46352413f0e9d8c7b6a5, project: storefront }
  changes:
    - { id: v, adapter: vercel, op: env, values: { MODE: vercel-one } }
    - { id: n, adapter: netlify, op: env, values: { MODE: netlify-one } }
    - { id: c, adapter: cloudflare, op: pages_env, vars: { MODE: pages-one } }
steps:
  - open: feat
  # A renamed line keeps what is known about its values.
  - push: true
    plan:
      version: 1
      providers: *providers
      changes:
        - { id: renamed, adapter: vercel, op: env, values: { MODE: vercel-two } }
        - { id: n, adapter: netlify, op: env, values: { MODE: netlify-two } }
        - { id: c, adapter: cloudflare, op: pages_env, vars: { MODE: pages-two } }
    expect:
      comment: ["`vercel-one` | `vercel-two`", "`netlify-one` | `netlify-two`", "`pages-one` | `pages-two`"]
