name: A secret that cannot be resolved blocks its line and names what is missing
secrets: { STRIPE_KEY: null }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { STRIPE_KEY: { secret: env://STRIPE_KEY } } }
steps:
  - open: feat
    expect: { status: failed, lines: { env: { code: SECRET_UNRESOLVED, says: STRIPE_KEY } }, writes: 0 }
  - command: plan
    expect: { exit: 1, lines: { env: { code: SECRET_UNRESOLVED } } }
