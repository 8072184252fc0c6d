name: A rollback that restores values waits for a busy provider
settings: { vercel: { updateMs: 20000 } }
plan: [{ id: env, adapter: vercel, op: env, values: { A: first-a, B: first-b } }]
steps:
  - open: feat
  - push: true
    plan:
      version: 1
      rollback: restore
      providers: { vercel: { project: storefront } }
      changes:
        - { id: env, adapter: vercel, op: env, values: { A: second-a, B: second-b } }
        - { id: login, adapter: clerk, op: redirect_allow, url: "app://login", depends_on: [env] }
    chaos: [{ provider: clerk, fail: { status: 400 } }]
    expect:
      { status: failed, lines: { env: rolled_back }, vercel: { A@preview/feat: first-a, B@preview/feat: first-b } }
