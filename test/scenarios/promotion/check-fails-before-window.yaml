# The clock starts on Monday at 08:00 UTC.
name: A release that waits for the window ends when its check fails, and everything says why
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
      windows: [{ allow: "Mon 12:00-18:00", zone: UTC }]
plan:
  - &smoke { id: smoke, adapter: command, op: run, run: ./smoke, repeatable: true, environments: [staging] }
  - &db { id: db, adapter: neon, op: branch, name: "${ctx.env}-one" }
steps:
  - main: true
  - schedule: 61
  - command: approve $digest
    as: robin
  - jobs: [apply-failed]
  - command: recreate smoke --env staging --branch main
    as: robin
    expect: { summaries: { lockkeeper / production: [[did not pass staging, failed in staging (smoke)]] } }
  - command: status --env production
    expect: { says: [failed in staging (smoke), "!Approved by"] }
  - schedule: 185
    expect: { neon: [staging-one] }
  - command: status --env production
    expect: { says: [failed in staging (smoke), "!Has yet to pass"] }
