name: A missing tool fails its line
rules: [P9]
policy:
  version: 1
  environments:
    preview: { stacks: {} }
    production: { stacks: {}, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, version: 9.9.9 }
steps:
  - stack: { fails: tool-missing }
  - open: feat
    expect: { status: failed, lines: { net: { status: failed, code: TOOL_UNUSABLE } } }
