name: An approval from before a hold or a rejection does not count after the lift
rules: [I7, P7]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    staging: {}
    production:
      after: { environment: staging, soak: 1h }
      approve_on_pull_request: true
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      read_credentials: { VERCEL_TOKEN: READ_KEY }
secrets: { READ_KEY: canary-read-only-key-0001 }
plan: &one
  - &db { id: db, adapter: neon, op: branch, name: staging, environments: [staging] }
  - &banner {
      id: banner,
      adapter: vercel,
      op: env,
      target: production,
      values: { BANNER: one },
      environments: [production],
    }
steps:
  - main: true
  - schedule: 61
  - { command: approve $digest, as: robin }
  - { open: sale, plan: &sale [*db, { <<: *banner, values: { BANNER: sale } }] }
  - { comment: /lockkeeper approve $digest, as: robin }
  - merge: squash
  - { comment: /lockkeeper hold errors are up, as: robin, expect: { comment: production is held } }
  - minutes: 1
  - { comment: /lockkeeper unhold, as: robin }
  - schedule: 61
    expect: { vercel: { BANNER@production: one }, check: { says: "was held, rejected or undone afterwards" } }
  - { command: approve $digest, as: robin, expect: { vercel: { BANNER@production: sale } } }
  - { open: twin, plan: &bad [*db, { <<: *banner, values: { BANNER: bad } }] }
  - { comment: /lockkeeper approve $digest, as: robin }
  - { main: true, plan: *bad }
  - schedule: 61
  - { command: reject $digest, as: robin }
  - { main: true, plan: *sale }
  - schedule: 61
  - { command: unhold production, as: robin }
  - { merge: squash, on: twin }
  - schedule: 61
    expect: { vercel: { BANNER@production: sale }, check: { says: repeats a change that was rejected } }
