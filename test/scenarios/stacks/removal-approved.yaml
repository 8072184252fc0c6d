name: Removing a protected stack applies exactly the approved destroy plan
rules: [I7, I8]
policy:
  version: 1
  environments:
    preview: { stacks: {} }
    production:
      { stacks: {}, allow_self: true, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1", b: "2" } }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - command: destroy --env production
    as: robin
    expect: { exit: 2, status: awaiting, lines: { net: delete }, says: ["thing.a"] }
  - command: approve $digest
    as: robin
    expect: { status: complete, lines: { net: destroyed } }
