name: A saved plan that was swapped in the bucket is not applied
rules: [I7]
policy:
  version: 1
  environments:
    preview: { stacks: {} }
    production: { stacks: {}, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }
steps:
  - main: true
  - object: { under: plans/saved/, text: "another plan" }
  - command: approve $digest
    as: robin
    expect: { status: failed, lines: { net: { status: failed, code: PLAN_CORRUPT } } }
