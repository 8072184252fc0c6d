name: After a stack's rejection is lifted, rules allow another value but not the rejected one
rules: [I7, P7]
policy:
  version: 1
  environments:
    production:
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      stacks: {}
      rules: [{ name: things, match: { type: thing, action: [update, replace] }, then: allow }]
plan: [&net { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }]
steps:
  - { main: true, files: { infra/net/main.tf: "# one" } }
  - { command: approve $digest, as: robin }
  - { command: hold production --reason "Look first", as: robin }
  - { main: true, plan: [&bad { <<: *net, variables: { a: "2" } }] }
  - { command: reject $digest, as: robin }
  - minutes: 1
  - { command: unhold production, as: robin }
  - command: apply --env production --branch main --only net --replace thing.a
    as: robin
    expect: { status: awaiting }
  - minutes: 1
  - main: true
    plan: [{ <<: *net, variables: { a: "3" } }]
    expect: { status: complete, lines: { net: applied } }
  - main: true
    plan: [*bad]
    expect: { status: awaiting, check: { says: repeats a change that was rejected } }
