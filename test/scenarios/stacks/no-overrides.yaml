name: Stacks do not support recreate, adopt or accept
policy: { version: 1, environments: { preview: { stacks: {} } } }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }
steps:
  - open: feat
    expect: { status: complete }
  - comment: /lockkeeper adopt net
    as: kim
    expect: { lines: { net: { status: blocked, code: NOTHING_TO_ADOPT } } }
