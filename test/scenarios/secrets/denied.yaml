name: A denied secret ends the run before any source or provider is called
policy: { version: 1, environments: { preview: { secrets: ["env://STRIPE_*"] } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { A: { secret: env://OTHER_KEY } } }
steps:
  - open: feat
    expect: { status: failed, problem: { code: POLICY_DENIED, says: env://OTHER_KEY }, requests: 0 }
