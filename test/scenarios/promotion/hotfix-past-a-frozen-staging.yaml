name: After a hotfix, a failed staging no longer says that the commit goes no further
rules: [P14]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    staging: {}
    production:
      after: { environment: staging, soak: 1h }
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
plan: [&db { id: db, adapter: neon, op: branch, name: "${ctx.env}-one", environments: [staging, production] }]
steps:
  - main: true
  - schedule: 61
  - { command: approve $digest, as: robin }
  - { command: freeze staging --until 1d --reason demo, as: robin }
  - { open: fix, plan: [*db, { <<: *db, id: two, name: "${ctx.env}-two" }] }
  - merge: true
    expect: { comments: { fix: [does not go on] } }
  - { comment: /lockkeeper hotfix Checkout is down --env production, as: robin }
  - { command: approve $digest, as: robin }
  - { command: unfreeze staging, as: robin }
  - schedule: 16
    expect: { comments: { fix: ["already in `production`", "!does not go on"] } }
  - { command: status, expect: { says: ["At that time: staging is frozen", to plan it again] } }
