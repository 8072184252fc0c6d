name: A secret in a provider error is masked everywhere
rules: [I1]
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { STRIPE_KEY: { secret: env://STRIPE_KEY } } }
steps:
  - open: feat
    chaos:
      - provider: vercel
        on: POST /**/env
        fail: { status: 422, message: "bad value canary-stripe-4a6c8e0b2d for STRIPE_KEY" }
    expect:
      status: failed
      lines: { env: { status: failed, code: PROVIDER_INVALID, says: [bad value, "!canary-stripe"] } }
