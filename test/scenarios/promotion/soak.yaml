name: A commit reaches production after it has soaked in staging and passed its check twice
rules: [P14]
policy:
  version: 1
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
  - main: true
    expect:
      ran: [./smoke]
      neon: [staging-one]
      checks: { lockkeeper / staging: [success], lockkeeper / production: [neutral] }
  - command: apply --env production --branch main
    expect: { exit: 2, code: PROMOTION_PENDING, says: [is soaking in staging until, lockkeeper run hotfix], writes: 0 }
  - schedule: 30
    expect: { runs: [], ran: [] }
  - schedule: 15
    expect:
      runs: [complete, awaiting]
      ran: [./smoke]
      writes: 0
      checks: { lockkeeper / staging · verify: [success] }
      card: [Promoted from `staging`, "`smoke` passed in run"]
  - command: approve $digest
    as: robin
    expect:
      status: complete
      neon: [production-one, staging-one]
      check: { conclusion: success, says: [Promoted from] }
      report:
        promotion:
          from:
            environment: staging
            receipt: ~receipts/
            checks: [{ lines: [smoke], receipt: ~receipts/ }, { lines: [smoke], receipt: ~receipts/ }]
  - command: receipt $run
    expect: { says: [Promoted from staging] }
