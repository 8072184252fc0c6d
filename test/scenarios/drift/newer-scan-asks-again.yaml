name: A saved plan that would overwrite an unseen edit asks again, once for each edit
rules: [I12, P7]
policy:
  version: 1
  events: { push: [production] }
  environments:
    production:
      drift: { enabled: true, schedule: 1h, notify: false }
      stacks: {}
      slack: { channel: C0RELEASES }
      approvers: [{ github: robin, slack: U0000ROBIN, aws: "arn:aws:iam::111122223333:user/robin" }]
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1", b: "2" } }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    plan:
      - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "3", b: "2" } }
    expect: { card: "!Overwrites" }
  - stack: { live: { a: by hand } }
  - schedule: 60
  - click: Approve
    as: robin
    twice: true
    expect:
      status: awaiting
      questions: 2
      stops: [{ step: guard, cause: drift }]
      card: [A newer scan found, Stopped because the approved plan was out of date, Overwrites 1 change, "!by hand"]
      check: { says: [A newer scan found, Overwrites 1 change] }
  - stack: { live: { a: by another hand } }
  - schedule: 60
  - click: Approve
    as: robin
    expect: { status: awaiting, questions: 3 }
  - schedule: 60
  - click: Approve
    as: robin
    expect: { status: complete, questions: 3, lines: { net: applied } }
