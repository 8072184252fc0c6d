name: An undo that can take nothing back still holds
rules: [I7, P7]
policy:
  version: 1
  environments:
    production:
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      stacks: {}
      rules: [{ name: things, match: { type: thing, action: update }, then: allow }]
plan: [&net { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }]
steps:
  - { main: true, files: { infra/net/main.tf: "# one" } }
  - { command: approve $digest, as: robin }
  - { main: true, plan: [&bad { <<: *net, variables: { a: "2" } }], expect: { status: complete } }
  - minutes: 1
  - { command: undo $run --restore, as: robin, expect: { says: [1 update not undone, This undo holds] } }
  - { command: status --env production, expect: { says: On hold } }
  - minutes: 1
  - { main: true, plan: [*net], expect: { status: awaiting } }
  - { command: approve $digest, as: robin }
  - minutes: 1
  - { main: true, plan: [*bad], expect: { status: awaiting, check: { says: an undo was meant to remove } } }
