name: A reference to a missing stack output fails without waiting
policy:
  version: 1
  environments:
    preview: { stacks: {} }
    production: { stacks: {}, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" }, outputs: [b] }
  - { id: next, adapter: terraform, op: root, path: infra/next, variables: { b: { from: net.b } } }
steps:
  - open: feat
    expect: { status: failed, lines: { net: { status: failed, code: PARAM_INVALID }, next: skipped } }
