name: A role that cannot be assumed fails the line before the tool starts
rules: [P9]
policy: { version: 1, environments: { preview: { stacks: { apply_role: "arn:aws:iam::111122223333:role/nobody" } } } }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net }
steps:
  - open: feat
    expect: { status: failed, lines: { net: { status: failed, code: ROLE_REFUSED } } }
