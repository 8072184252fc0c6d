name: One approval restores a rotated write-only secret in production
rules: [I1, I7]
plan:
  - id: env
    adapter: vercel
    op: env
    target: production
    sensitive: true
    values: { KEY: { secret: env://STRIPE_KEY } }
steps:
  - main: true
  - command: approve $digest
    as: robin
  - main: true
    plan:
      - id: env
        adapter: vercel
        op: env
        target: production
        sensitive: true
        values: { KEY: { secret: env://HOOKS_SIGNING } }
  - command: approve $digest
    as: robin
  - command: undo $run --restore
    as: kim
    expect: { status: awaiting, writes: 0, vercel: { KEY@production: canary-signing-1f3b5d7e9a } }
  - command: approve $digest
    as: robin
    expect: { status: complete, questions: 1, vercel: { KEY@production: canary-stripe-4a6c8e0b2d }, notUndone: [] }
