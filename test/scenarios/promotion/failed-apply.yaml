name: A check that fails after the apply stops the commit, and the next commit need not wait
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
  - jobs: [apply-failed]
  - main: true
    expect:
      problem: { code: PROMOTION_PENDING, says: failed in staging (smoke) }
      card: [does not go on to `production`]
  - schedule: 120
    expect: { runs: [] }
  - main: true
    files: { fix.txt: fixed }
    expect: { ran: [./smoke], neon: [staging-one] }
  - schedule: 60
    expect: { runs: [complete, awaiting] }
