name: A secret in a plain-text variable gets a warning, and a literal that becomes a secret is hidden
rules: [I1]
secrets:
  CLOUDFLARE_API_TOKEN: canary-cloudflare-6b8d
  PLANETSCALE_SERVICE_TOKEN_ID: canary-id-77d0
  PLANETSCALE_SERVICE_TOKEN: canary-planetscale-e41b
plan:
  version: 1
  providers:
    cloudflare: { account: 5f1d0c9e8b7a46352413f0e9d8c7b6a5, project: storefront }
    planetscale: { organization: acme, database: storefront }
    vercel: { project: storefront }
  changes:
    - { id: db, adapter: planetscale, op: branch, name: "${ctx.slug}" }
    - { id: login, adapter: planetscale, op: password, branch: { from: db.name } }
    - id: pages
      adapter: cloudflare
      op: pages_env
      vars: { A: { secret: env://STRIPE_KEY }, B: "${lines.login.password}!", C: { from: db.name } }
      secrets: { D: typed-in, E: { secret: env://STRIPE_KEY } }
    - { id: env, adapter: vercel, op: env, values: { F: typed-in, G: public }, sensitive: [F] }
steps:
  - open: feat
    expect:
      status: complete
      warnings:
        - { code: VALUE_SHARED, says: "`vars.B` and `vars.C`" }
        - { code: SECRET_READABLE, says: variable A }
        - { code: SECRET_READABLE, says: variable B }
        - { code: SECRET_READABLE, says: "`secrets.D` is a literal" }
        - { code: SECRET_READABLE, says: "`values.F` is a literal" }
      lines:
        login: { changes: '"connection_params","before":{"state":"absent"},"after":{"state":"sensitive"}' }
        pages: { changes: '"secrets.D","before":{"state":"absent"},"after":{"state":"sensitive"}' }
        env: { changes: ['"values.F","before":{"state":"absent"},"after":{"state":"sensitive"}', public] }
  - command: plan
    expect:
      lines:
        pages: { report: { inputs: { secrets.D: { value: "[REDACTED]" } } } }
