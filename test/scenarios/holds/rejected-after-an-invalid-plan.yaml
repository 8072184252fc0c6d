name: A rejection refuses only what changed, although the commit before it had an invalid plan file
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
plan: &good
  - &db { id: db, adapter: neon, op: branch, name: staging, environments: [staging] }
  - &texts {
      id: texts,
      adapter: vercel,
      op: env,
      target: production,
      values: { TOP: one, END: one },
      environments: [production],
    }
steps:
  - main: true
  - schedule: 61
  - { command: approve $digest, as: robin }
  - { main: true, plan: [*db, { <<: *texts, op: unknown }] }
  - { open: end, plan: [*db, { <<: *texts, values: { TOP: one, END: bad } }] }
  - merge: squash
  - { comment: /lockkeeper reject wrong text, as: robin }
  - { main: true, plan: *good }
  - schedule: 61
  - schedule: 61
  - { command: unhold production, as: robin }
  - { main: true, plan: [*db, { <<: *texts, values: { TOP: two, END: one } }] }
  - schedule: 61
    expect: { vercel: { TOP@production: two, END@production: one } }
