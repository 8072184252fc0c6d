name: A missing root module fails the line before the tool runs
rules: [P9]
policy:
  version: 1
  environments:
    preview: { stacks: {} }
    production: { stacks: {}, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net }
steps:
  - stack: { fails: source-unusable }
  - open: feat
    expect: { status: failed, lines: { net: { status: failed, code: SOURCE_UNUSABLE } } }
