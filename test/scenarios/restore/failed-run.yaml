name: A failed run restores a variable before it deletes the database, then redeploys
rules: [I1, I2]
plan:
  - { id: env, adapter: vercel, op: env, values: { URL: { secret: env://STRIPE_KEY } } }
steps:
  - open: feat
  - push: true
    plan:
      version: 1
      rollback: restore
      changes:
        - { id: db, adapter: neon, op: branch, name: feat }
        - { id: env, adapter: vercel, op: env, values: { URL: { from: db.connection_string }, EXTRA: x } }
        - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [env] }
    chaos: [{ provider: clerk, on: POST /redirect_urls, fail: { status: 422, message: no } }]
    expect:
      status: failed
      lines:
        { db: rolled_back, env: { status: rolled_back, notes: { restored: ~URL, undone: ~EXTRA, redeployed: "true" } } }
      vercel: { URL@preview/feat: canary-stripe-4a6c8e0b2d }
      neon: []
      notUndone: []
  - push: true
    plan:
      - { id: env, adapter: vercel, op: env, values: { URL: { secret: env://STRIPE_KEY } } }
    expect: { status: complete, lines: { env: unchanged }, drift: [] }
