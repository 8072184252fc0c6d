name: A merge queue fails on an invalid merged plan or policy, and passes without a plan file
rules: [P6]
plan:
  - { id: login, adapter: clerk, op: redirect_allow, url: "https://${ctx.scope}.acme.example/" }
steps:
  - open: feat
  - enqueue: true
    plan:
      - { id: db, adapter: neon, op: branch, name: one }
      - { id: db, adapter: vercel, op: env, values: { STRIPE_SECRET_KEY: canary-stripe-4a6c8e0b2d } }
    expect:
      runs: []
      check: { conclusion: failure, says: "lockkeeper validate" }
      checks: { lockkeeper / preview: [success, failure] }
  - enqueue: true
    plan: none
    expect: { checks: { lockkeeper / preview: [success, failure, neutral] } }
  - policy: { version: 1, checks: never }
  - rerun: check
    expect: { check: { title: lockkeeper.yaml }, checks: { lockkeeper / preview: [success, failure, failure] } }
  - policy: { version: 1 }
  - rerun: check
    expect: { checks: { lockkeeper / preview: [success, failure, neutral] } }
