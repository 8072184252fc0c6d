name: A revert that was rejected in its soak needs a person, although production had its value then
rules: [I7, P14]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    staging: {}
    production:
      after: { environment: staging, soak: 1h }
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      rules: [{ name: modes, match: { line: mode, action: update }, then: allow }]
plan: &one
  - &db { id: db, adapter: neon, op: branch, name: staging, environments: [staging] }
  - &mode { id: mode, adapter: vercel, op: env, target: production, values: { MODE: one }, environments: [production] }
steps:
  - main: true
  - schedule: 61
  - { command: approve $digest, as: robin }
  - { main: true, plan: [*db, { <<: *mode, values: { MODE: quiet } }] }
  - minutes: 1
  - { open: back, plan: *one }
  - merge: squash
  - { comment: /lockkeeper reject it must stay quiet, as: robin }
  - schedule: 61
  - { command: approve $digest, as: robin, expect: { vercel: { MODE@production: quiet } } }
  - { command: unhold production, as: robin }
  - schedule: 61
    expect: { vercel: { MODE@production: quiet }, check: { says: repeats a change that was rejected } }
