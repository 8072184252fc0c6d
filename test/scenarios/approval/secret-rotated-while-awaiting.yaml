name: A secret rotated during approval needs a new approval and is never shown
rules: [I1, I7, I12]
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { STRIPE_KEY: { secret: env://STRIPE_KEY } } }
steps:
  - main: true
    expect: { status: awaiting }
  - secrets: { STRIPE_KEY: canary-rotated-91ab22 }
  - command: approve $digest
    as: robin
    expect:
      exit: 2
      status: awaiting
      writes: 0
      questions: 2
      stops: [{ step: env, cause: drift, differs: false }]
      says: ["!canary"]
  - command: diff $digest1 $digest2
    expect: { exit: 0, says: ["values.STRIPE_KEY: (none) → (secret)", "!canary"] }
  - command: approve $digest
    as: robin
    expect: { exit: 0, status: complete, questions: 2, vercel: { STRIPE_KEY@production: canary-rotated-91ab22 } }
