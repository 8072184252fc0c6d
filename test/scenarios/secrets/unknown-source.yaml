name: An unknown secret source is a plan error that lists the valid sources
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { A: { secret: keychain://shop/key } } }
steps:
  - open: feat
    expect:
      status: failed
      problem: { code: PLAN_INVALID, says: ["keychain://", "env://NAME", "doppler://project/config/NAME"] }
      requests: 0
