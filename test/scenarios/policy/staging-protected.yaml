name: Only protected environments require approval
policy:
  version: 1
  events: { pull_request: [staging] }
  environments:
    { staging: { protected: true, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] } }
plan:
  version: 1
  environments: [preview, staging, production]
  providers: { neon: { project: calm-river-12345678 } }
  changes: [{ id: db, adapter: neon, op: branch, name: feat }]
steps:
  - open: feat
    expect: { status: awaiting, environment: staging, writes: 0 }
  - command: approve $digest
    as: robin
    expect: { status: complete, neon: [feat] }
