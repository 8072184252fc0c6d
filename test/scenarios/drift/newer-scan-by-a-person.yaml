name: A person's scan reaches a release that resumes after a manual step, where the policy enables no scans
rules: [P7]
policy:
  version: 1
  events: { push: [production] }
  environments:
    production:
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
  - main: true
    plan:
      - { id: step, adapter: manual, op: step, title: Tell support, instructions: Write to them. }
      - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "2" }, depends_on: [step] }
  - click: Approve
    as: robin
    expect: { status: partial }
  - stack: { live: { a: by hand } }
  - command: drift --env production
    expect: { notices: [] }
  - command: confirm step --env production --branch main
    as: robin
    expect: { status: awaiting, questions: 2, card: [A newer scan found, Overwrites 1 change] }
