name: Only approvers can cancel a protected run
rules: [I7]
policy:
  version: 1
  environments:
    production: { approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
    preview: { approvers: [{ github: alex, aws: "arn:aws:iam::111122223333:user/alex" }] }
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
    expect: { status: awaiting }
  - command: cancel $run
    as: alex
    expect: { exit: 2, code: NOT_AN_APPROVER, writes: 0 }
  - command: cancel $run
    as: robin
    expect: { exit: 0, status: cancelled }
