name: A stack's files that were rejected need a person when they return with another effect
rules: [I7, P7]
policy:
  version: 1
  environments:
    production:
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      stacks: {}
      rules: [{ name: net, match: { line: net }, then: allow, including: [code] }]
plan: [&net { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }]
steps:
  - { main: true, files: { infra/net/main.tf: 'locals { mode = "one" }' } }
  - { command: approve $digest, as: robin }
  - { command: hold production --reason "Look first", as: robin }
  - {
      main: true,
      files: &risky { infra/net/main.tf: 'locals { mode = "risky" }' },
      plan: [{ <<: *net, variables: { a: "2" } }],
    }
  - { command: reject $digest, as: robin }
  - {
      main: true,
      files: { infra/net/main.tf: 'locals { mode = "safe" }' },
      plan: [{ <<: *net, variables: { a: "3" } }],
    }
  - { command: approve $digest, as: robin }
  - main: true
    files: { <<: *risky, infra/net/README.md: Notes }
    plan: [{ <<: *net, variables: { a: "4" } }]
    expect: { status: awaiting, check: { says: may repeat a change that was rejected } }
