name: A secret reaches the provider and nothing else
rules: [I1]
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { STRIPE_KEY: { secret: env://STRIPE_KEY } } }
steps:
  - open: feat
    expect: { status: complete, vercel: { STRIPE_KEY@preview/feat: canary-stripe-4a6c8e0b2d }, comment: STRIPE_KEY }
  - command: plan
    expect: { exit: 0, lines: { env: unchanged } }
