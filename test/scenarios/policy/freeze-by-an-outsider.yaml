name: Freezing requires an approver and a known environment
policy:
  version: 1
  environments:
    production: { approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
    elsewhere: { approvers: [{ github: alex, aws: "arn:aws:iam::111122223333:user/alex" }] }
plan: [{ id: db, adapter: neon, op: branch, name: "${ctx.env}" }]
steps:
  - command: freeze production --until 2h --reason "year end"
    as: alex
    expect: { exit: 2, code: NOT_AN_APPROVER, says: robin }
  - command: freeze prodution --until 2h --reason "year end"
    as: robin
    expect: { exit: 2, code: ENV_UNKNOWN, says: "did you mean `production`" }
  - command: freeze production --until 31d --reason "year end"
    as: robin
    expect: { exit: 2, code: USAGE, says: "30 days" }
  - main: true
    expect: { status: awaiting, check: { says: "!frozen" } }
