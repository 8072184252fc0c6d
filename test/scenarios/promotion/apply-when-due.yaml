name: An apply that comes after the soak time and before the sweep waits for the last check
rules: [P14]
policy:
  version: 1
  events: { push: [staging] }
  environments:
    staging: { commands: {} }
    production:
      after: { environment: staging, soak: 1h, verify: [smoke] }
      approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }]
plan:
  - { id: smoke, adapter: command, op: run, run: ./smoke, repeatable: true, environments: [staging] }
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}-one" }
steps:
  - main: true
    expect: { ran: [./smoke] }
  - minutes: 61
    expect: { ran: [] }
  - command: apply --env production --branch main
    expect: { ran: [./smoke], runs: [awaiting, complete], says: [lockkeeper approve, "!PROMOTION_PENDING"] }
