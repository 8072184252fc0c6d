name: Two pull requests cannot both apply one stack; with a workspace for each they can
rules: [P4]
policy: { version: 1, environments: { preview: { stacks: {} } } }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }
steps:
  - open: one
    expect: { status: complete }
  - open: two
    expect: { status: failed, lines: { net: { status: blocked, code: OWNED_BY_OTHER_SCOPE } } }
  - push: true
    on: two
    plan:
      - { id: net, adapter: terraform, op: root, path: infra/net, workspace: "${ctx.scope}", variables: { a: "1" } }
    expect: { status: complete, lines: { net: applied } }
