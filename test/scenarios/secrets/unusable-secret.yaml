name: The advice for an unresolved secret covers one that exists under another reference
policy: { version: 1, environments: { preview: { secrets: ["env://*"] } } }
secrets: { SESSION_KEY: canary-session-5d1e90b7 }
plan:
  version: 1
  providers: { vercel: { project: storefront } }
  changes:
    - { id: web, adapter: vercel, op: env, values: { SESSION_KEY: { secret: env://SESION_KEY } } }
steps:
  - open: feat
    expect:
      { status: failed, writes: 0, lines: { web: { code: SECRET_UNRESOLVED } }, check: { says: check the reference } }
