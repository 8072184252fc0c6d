name: Locally, the apply to production runs the last check once the soak time has passed
rules: [P14]
host: machine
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
  - command: apply --env production --branch main
    expect: { exit: 2, code: PROMOTION_PENDING }
  - command: apply --env staging --branch main
    expect:
      { status: complete, ran: [./smoke], says: [Nothing starts by itself, runs the last check first, "!goes on to"] }
  - minutes: 59
  - command: apply --env production --branch main
    expect: { exit: 2, code: PROMOTION_PENDING, ran: [] }
  - command: plan --env production --branch main
    expect: { exit: 0, report: { warnings: [{ code: PROMOTION_PENDING, message: ~is soaking in staging }] } }
  - minutes: 2
  - command: status --env production
    expect: { says: [has soaked in staging, Nothing starts by itself, "!is soaking"] }
  - command: plan --env production --branch main
    expect: { exit: 0, report: { warnings: [] } }
  - command: apply --env production --branch main
    expect: { exit: 2, ran: [./smoke], runs: [awaiting, complete] }
  - command: approve $digest
    expect: { status: complete, neon: [production-one, staging-one] }
  - command: runs
    expect: { says: " verify " }
  - main: true
    plan: [*smoke]
  - command: apply --env production --branch main
    expect: { code: PROMOTION_PENDING, says: [check out, "!--sha"] }
