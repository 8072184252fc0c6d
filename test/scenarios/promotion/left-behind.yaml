name: Commits between two releases are reported as released with the later one, or as withdrawn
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
  - open: middle
    plan: [*smoke, *db, { <<: *db, id: two, name: "${ctx.env}-two" }]
  - merge: true
  - minutes: 1
  - open: last
    files: { NOTES.md: last }
  - merge: true
  - schedule: 61
    twice: true
    expect:
      card: [A newer commit, This release does not contain it]
      summaries:
        lockkeeper / staging: [Applied, Released with, Soaking until]
        lockkeeper / production: [Waiting for approval, Not promoted yet, Not promoted yet]
  - command: approve $digest
    as: robin
  - schedule: 61
  - command: approve $digest
    as: robin
    twice: true
    expect:
      comments: { middle: ["`production`: Released with", This commit reached production, "!PROMOTION_PENDING"] }
      summaries: { lockkeeper / production: [Applied, [Released with, "!Not promoted"], Applied] }
  - main: true
    files: { NOTES.md: removed }
  - minutes: 1
  - main: { back: 1 }
    expect:
      summaries: { lockkeeper / production: [Nothing to change, Released with, Applied, Withdrawn by a force push] }
