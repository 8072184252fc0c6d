name: A stack is applied exactly as it was approved, and a second run finds nothing to do
rules: [I7, I3]
policy:
  version: 1
  environments:
    preview: { stacks: {} }
    production: { stacks: {}, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1", b: "2" } }
steps:
  - main: true
    expect: { status: awaiting, lines: { net: create } }
  - command: approve $digest
    as: robin
    expect: { status: complete, lines: { net: applied } }
  - main: true
    expect: { status: complete, lines: { net: unchanged } }
