name: A refused restore keeps the database, hides the old secret and can be repeated
rules: [I1, I2]
plan:
  - { id: env, adapter: vercel, op: env, values: { URL: { secret: env://STRIPE_KEY } } }
steps:
  - open: feat
  - push: true
    plan:
      - { id: db, adapter: neon, op: branch, name: feat }
      - { id: env, adapter: vercel, op: env, values: { URL: { from: db.connection_string } } }
  - secrets: { STRIPE_KEY: null }
  - command: undo $run --restore
    as: kim
    chaos: [{ provider: vercel, on: PATCH /**, fail: { status: 400, message: canary-stripe-4a6c8e0b2d is invalid } }]
    expect:
      exit: 1
      lines: { env: { status: destroy_failed, says: could not be restored }, db: skipped }
      neon: [feat]
      writes: 1
      notUndone: [~URL]
  - command: retry $run
    as: kim
    expect:
      exit: 0
      writes: [PATCH /**/env/*, DELETE /**/branches/*, POST /**/deployments]
      vercel: { URL@preview/feat: canary-stripe-4a6c8e0b2d }
