name: Absorb refuses non-literal and hidden values and suggests an alternative
rules: [I1]
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: preview, TOKEN: { secret: env://STRIPE_KEY } } }
secrets: { STRIPE_KEY: what-nobody-may-see }
steps:
  - open: feat
    expect: { status: complete }
  - edit: [{ vercel.set: { key: TOKEN, branch: feat, value: another-one } }]
  - command: absorb env
    expect: { exit: 1, code: CANNOT_ABSORB, says: ["STRIPE_KEY", "lockkeeper drift reconcile env"], writes: 0 }
  - edit: [{ vercel.delete: { key: MODE, branch: feat } }]
  - command: absorb env
    expect: { exit: 1, code: CANNOT_ABSORB, says: ["STRIPE_KEY", "was deleted"], writes: 0 }
