name: A check that fails after a hotfix warns that production has the commit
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
  - jobs: [apply-failed]
  - schedule: 61
    expect:
      runs: [failed]
      card: ["Warning: This commit is already in `production`", "!does not go on"]
      comment: [is already in `production`, "!does not go on"]
  - command: status --env production
    expect: { says: ["Warning: Commit", failed in staging (smoke), "!Stopped"] }
