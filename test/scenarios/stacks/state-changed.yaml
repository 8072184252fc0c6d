name: A state change after approval needs a new approval, even for an identical plan
policy:
  version: 1
  environments:
    preview: { stacks: {} }
    production: { stacks: {}, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }
steps:
  - main: true
  - stack: { serial: 1 }
  - command: approve $digest
    as: robin
    expect: { status: awaiting, lines: { net: create }, stops: [{ step: net, cause: state, differs: false }] }
  - command: approve $digest
    as: robin
    expect: { status: complete, lines: { net: applied } }
