name: A secret that policy does not let this environment use blocks its line before anything is resolved
policy: { version: 1, environments: { preview: { secrets: ["env://PUBLIC_*"] } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { K: { secret: env://STRIPE_KEY } } }
steps:
  - open: feat
    expect: { status: failed, problem: { code: POLICY_DENIED, says: [STRIPE_KEY, PUBLIC_] }, writes: 0 }
