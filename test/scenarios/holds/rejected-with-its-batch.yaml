name: Rejecting a soaking commit refuses the values of the commits that came with it
rules: [I7, P14]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    staging: {}
    production:
      after: { environment: staging, soak: 1h }
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      rules: [{ name: texts, match: { line: texts, action: update }, then: allow }]
plan:
  - &db { id: db, adapter: neon, op: branch, name: staging, environments: [staging] }
  - &texts { id: texts, adapter: vercel, op: env, target: production, values: { TOP: one }, environments: [production] }
steps:
  - main: true
  - minutes: 1
  - { main: true, plan: &bad [*db, { <<: *texts, values: { TOP: bad } }] }
  - minutes: 1
  - { open: readme, files: { README.md: hello } }
  - merge: squash
  - schedule: 61
  - { command: approve $digest, as: robin }
  - { comment: /lockkeeper reject staging looks broken, as: robin, on: readme }
  - { main: true, plan: [*db, { <<: *texts, values: { TOP: fixed } }] }
  - schedule: 61
  - schedule: 61
  - schedule: 16
  - { command: approve $digest, as: robin, expect: { vercel: { TOP@production: fixed } } }
  - { main: true, plan: *bad }
  - schedule: 61
    expect: { vercel: { TOP@production: fixed }, check: { says: repeats a change that was rejected } }
