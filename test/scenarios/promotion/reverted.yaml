name: An approver is told that a newer commit reverts the one that waits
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
  - main: true
  - schedule: 61
  - command: approve $digest
    as: robin
  - main: true
    plan: [*smoke, *db, { <<: *db, id: two, name: "${ctx.env}-two" }]
  - minutes: 1
  - main: true
    plan: [*smoke, *db]
  - schedule: 61
    expect: { card: [reverts this release’s changes to the plan file, reject this release] }
  - command: status --env production
    expect: { says: reverts this release }
  - command: reject $digest
    as: robin
  - schedule: 61
  - main: true
    plan: [*smoke, *db, { <<: *db, id: three, name: "${ctx.env}-three" }]
  - schedule: 61
  - main: { author: kim, message: 'Revert "Raise the price"' }
    files: { prices.json: as before }
    expect: { card: [with a revert that this release lacks, Raise the price] }
