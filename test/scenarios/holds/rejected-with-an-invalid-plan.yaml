name: A commit that was rejected with an invalid plan file needs a person after its repair and a vote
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
  - schedule: 61
  - { command: approve $digest, as: robin }
  - { open: top, plan: [{ <<: *db, op: brunch }, &bad { <<: *texts, values: { TOP: bad } }] }
  - merge: squash
  - { comment: /lockkeeper reject wrong text, as: robin, expect: { comment: cannot remember its values } }
  - { main: true, plan: [*db, *bad] }
  - { command: unhold production, as: robin }
  - schedule: 61
    expect: { vercel: { TOP@production: one } }
  - { command: approve $digest, as: robin, expect: { vercel: { TOP@production: bad } } }
