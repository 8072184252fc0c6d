name: A destroy works without the plan's secrets
secrets: { STRIPE_KEY: sk_live_gone_before_the_destroy }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { STRIPE_KEY: { secret: env://STRIPE_KEY } } }
steps:
  - open: feat
    expect: { status: complete }
  - secrets: { STRIPE_KEY: null }
  - close: true
    expect: { status: complete, kind: destroy, lines: { env: destroyed } }
