name: A partial stack apply fails the line, reports its progress and is not rolled back
rules: [I2]
policy:
  version: 1
  environments:
    preview: { stacks: {} }
    production: { stacks: {}, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1", b: "2" } }
steps:
  - stack: { breaks: 1 }
  - open: feat
    expect: { status: failed, lines: { net: { status: failed, code: TOOL_FAILED } }, comment: ["thing.a", "thing.b"] }
  - stack: { breaks: null }
  - push: true
    expect: { status: complete, lines: { net: applied } }
  - close: true
    expect: { status: complete, lines: { net: destroyed } }
