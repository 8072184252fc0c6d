name: An oversized plan fails the line and suggests splitting it
rules: [P9]
policy:
  version: 1
  environments:
    preview: { stacks: {} }
    production: { stacks: {}, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net }
steps:
  - stack: { fails: output-too-large }
  - open: feat
    expect: { status: failed, lines: { net: { status: failed, code: LINE_TOO_LARGE } } }
