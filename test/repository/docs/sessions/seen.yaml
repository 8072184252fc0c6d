name: What an approval binds, and in what two plans differ
rules: [R4.2, R4.22]
plan:
  - { id: variables, adapter: vercel, op: env, target: production, values: { CHECKOUT_MODE: classic, PAYMENT_KEY: { secret: env://STRIPE_KEY } } }
steps:
  - main: true
    expect: { status: awaiting }
  - command: show $digest1 --stack lockkeeper
    expect: { exit: 0, requests: 0 }
  - main: true
    plan:
      - { id: variables, adapter: vercel, op: env, target: production, values: { CHECKOUT_MODE: modern, PAYMENT_KEY: { secret: env://STRIPE_KEY } } }
    expect: { status: awaiting }
  - command: diff $digest1 $digest2 --stack lockkeeper
    expect: { exit: 0, requests: 0 }
