name: A check that fails at the end of the soak stops the commit, and a retry soaks it again
rules: [P14]
policy:
  version: 1
  events: { push: [staging, production] }
  environments:
    staging: { commands: {} }
    production:
      after: { environment: staging, soak: 1h, verify: [smoke] }
      slack: { channel: C0RELEASES }
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
plan:
  - &smoke {
      id: smoke,
      adapter: command,
      op: run,
      run: ./smoke,
      repeatable: true,
      when_changed: [],
      environments: [staging],
    }
  - &db { id: db, adapter: neon, op: branch, name: "${ctx.env}-one" }
steps:
  - open: feat
  - merge: true
  - jobs: [apply-failed]
  - schedule: 60
    expect:
      runs: [failed, skipped]
      problem: { code: PROMOTION_PENDING, says: failed in staging (smoke), hint: lockkeeper run retry }
      checks: { lockkeeper / staging · verify: [failure] }
      card: [Verification failed at smoke, "does not go on to `production`"]
      summaries:
        lockkeeper / staging: [[does not go on to, "!Soaking"]]
        lockkeeper / production: ["Not promoted: did not pass staging"]
  - on: feat
    deliver: true
    expect: { comment: [Verification failed at smoke, does not go on to, "!Not undone"] }
  - on: main
    comment: /lockkeeper retry
    expect:
      runs: [complete]
      ran: [./smoke]
      summaries:
        lockkeeper / staging: [[Soaking until, "!does not go on"]]
        lockkeeper / production: [[Not promoted yet, is soaking in staging, production is held, "!Merge a fix"]]
  - schedule: 30
    expect: { runs: [] }
  - schedule: 30
    expect: { runs: [complete, awaiting], ran: [./smoke] }
