name: A failed scan neither hides a newer edit from a waiting release nor makes an older one new
rules: [P7]
policy:
  version: 1
  events: { push: [production] }
  environments:
    production:
      drift: { enabled: true, schedule: 1h }
      stacks: {}
      slack: { channel: C0RELEASES }
      approvers: [{ github: robin, slack: U0000ROBIN, aws: "arn:aws:iam::111122223333:user/robin" }]
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - stack: { live: { a: by hand } }
  - schedule: 60
  - stack: { live: { a: "1" } }
  - main: true
    plan:
      - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "2" } }
  - stack: { failsPlan: plan-failed }
  - schedule: 60
  - stack: { failsPlan: null }
  - command: approve $digest
    as: robin
    expect: { status: complete, round: 1 }
  - main: true
    plan:
      - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "3" } }
  - stack: { live: { a: by hand } }
  - schedule: 60
  - stack: { failsPlan: plan-failed }
  - schedule: 60
  - stack: { failsPlan: null }
  - command: approve $digest
    as: robin
    expect: { status: awaiting, says: [A newer scan found, Overwrites 1 change] }
