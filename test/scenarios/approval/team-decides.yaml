name: Team approval uses current membership
rules: [I7]
policy:
  version: 1
  environments:
    production: { approvers: [{ team: acme/releases }] }
    elsewhere:
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
world:
  - github.team: { team: releases, login: robin, state: pending }
  - github.team: { team: on-call, parent: releases, login: alex, state: active }
plan: [{ id: db, adapter: neon, op: branch, name: "${ctx.env}" }]
steps:
  - main: true
    expect: { status: awaiting, check: { says: "team acme/releases" } }
  - command: approve $digest
    as: robin
    expect: { exit: 2, code: NOT_AN_APPROVER, says: "team acme/releases", writes: 0 }
  - command: approve $digest
    as: alex
    expect: { status: complete, neon: [production] }
