name: A rejection replaces the user's approval only while the request is pending
policy:
  version: 1
  environments: { production: { approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] } }
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - command: reject $digest
    as: robin
    expect: { exit: 2, code: QUESTION_UNKNOWN }
