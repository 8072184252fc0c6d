name: A killed tool fails its line, and the next run continues from the state
rules: [P9, I11]
policy:
  version: 1
  environments:
    preview: { stacks: {} }
    production: { stacks: {}, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }
steps:
  - stack: { dies: true }
  - open: feat
    expect: { status: failed, lines: { net: { status: failed, code: TOOL_FAILED } } }
  - stack: { dies: false }
  - push: true
    expect: { status: complete, lines: { net: applied } }
