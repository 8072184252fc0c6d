name: A failed check leaves the check of a live hotfix alone, even after another hotfix was rejected
rules: [P14]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    staging: { commands: {} }
    production:
      after: { environment: staging, soak: 1h, verify: [smoke] }
      slack: { channel: C0RELEASES }
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
plan:
  - &smoke { id: smoke, adapter: command, op: run, run: ./smoke, repeatable: true, environments: [staging] }
  - &db { id: db, adapter: neon, op: branch, name: "${ctx.env}-one" }
steps:
  - open: fix
  - merge: true
  - comment: /lockkeeper hotfix Checkout is down
    as: robin
  - command: approve $digest
    as: alex
  - minutes: 1
  - open: second
    plan: [*smoke, *db, { <<: *db, id: two, name: "${ctx.env}-two" }]
  - merge: true
  - comment: /lockkeeper hotfix Still down --env production
    as: robin
  - command: reject $digest
    as: alex
  - jobs: [apply-failed]
  - schedule: 61
    expect:
      comments: { fix: ["Warning: This commit is already in `production`", "!does not go on"] }
      summaries: { lockkeeper / production: [[Applied, "!Not promoted"], Rejected] }
