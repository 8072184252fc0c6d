name: A rotated secret is detected by its fingerprint and applied as an update
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { STRIPE_KEY: { secret: env://STRIPE_KEY } } }
steps:
  - open: feat
  - secrets: { STRIPE_KEY: canary-rotated-91ab22 }
  - command: plan
    expect: { exit: 0, lines: { env: update }, writes: 0 }
  - push: true
    expect: { status: complete, lines: { env: applied }, vercel: { STRIPE_KEY@preview/feat: canary-rotated-91ab22 } }
