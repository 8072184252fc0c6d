name: A hold shows on a commit that is still soaking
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
  - command: hold production --reason "Errors are up"
    as: robin
    expect: { summaries: { lockkeeper / staging: [[Soaking until, production is held, "!goes on to"]] } }
  - command: status --env production
    expect: { says: [is soaking in staging, A release needs a new approval] }
