name: With two approvals required, the first shows 1 of 2 and the second must come from another user
rules: [I7]
policy:
  version: 1
  environments:
    production:
      required: 2
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
plan: [{ id: db, adapter: neon, op: branch, name: "${ctx.env}" }]
steps:
  - main: true
    expect: { status: awaiting, check: { says: "0 of 2" }, writes: 0 }
  - command: approve $digest
    as: robin
    expect:
      exit: 2
      code: ENV_NOT_APPROVED
      says: "1 of 2 (robin)"
      check: { says: "1 of 2 (robin)" }
      writes: 0
      neon: []
  - command: approve $digest
    as: robin
    expect: { exit: 2, says: "1 of 2 (robin)", writes: 0 }
  - command: approve $digest
    as: alex
    expect: { status: complete, neon: [production], report: { decisions: [{ person: alex }, { person: robin }] } }
