name: A stack's files that were rejected during their soak need a person when they return
rules: [I7, P14]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    staging: {}
    production:
      after: { environment: staging, soak: 1h }
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      stacks: {}
      rules: [{ name: net, match: { line: net }, then: allow, including: [code] }]
plan:
  - &db { id: db, adapter: neon, op: branch, name: staging, environments: [staging] }
  - &net { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" }, environments: [production] }
steps:
  - { main: true, files: { infra/net/main.tf: "# one" } }
  - schedule: 61
  - { command: approve $digest, as: robin }
  - { open: risky, files: &risky { infra/net/main.tf: "# risky" } }
  - merge: squash
  - { comment: /lockkeeper reject opens the network, as: robin }
  - { main: true, files: { infra/net/main.tf: "# one" }, plan: [*db, { <<: *net, variables: { a: "2" } }] }
  - schedule: 61
  - schedule: 61
  - schedule: 16
  - { command: approve $digest, as: robin }
  - { main: true, files: *risky, plan: [*db, { <<: *net, variables: { a: "3" } }] }
  - schedule: 61
    expect: { check: { says: may repeat a change that was rejected } }
