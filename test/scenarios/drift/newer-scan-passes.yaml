name: A saved plan is applied as approved if it leaves an edit in place, or the edit has the planned value or is gone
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
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1", b: "2", c: "3" } }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    plan:
      - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "4", b: "2", c: "5" } }
  - stack: { live: { a: by hand } }
  - schedule: 60
  - stack: { live: { a: "1", b: by hand, c: "5" } }
  - schedule: 60
  - click: Approve
    as: robin
    expect: { round: 1, status: complete, questions: 1, lines: { net: { changes: ["!thing.b"] } } }
