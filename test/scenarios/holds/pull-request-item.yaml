name: A list's item that was rejected on a pull request needs a person when it returns beside other items
rules: [I7, P7]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    production:
      approve_on_pull_request: true
      plan_on_pull_request: true
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      read_credentials: { VERCEL_TOKEN: READ_KEY }
      stacks: {}
      rules: [{ name: net, match: { line: net }, then: allow }]
secrets: { READ_KEY: canary-read-only-key-0001 }
plan: [&net { id: net, adapter: terraform, op: root, path: infra/net, variables: { cidrs: [office] } }]
steps:
  - { main: true, files: { infra/net/main.tf: "# one" } }
  - { command: approve $digest, as: robin }
  - open: wide
    plan: [{ <<: *net, variables: { cidrs: [office, world] } }]
  - comment: /lockkeeper reject $digest too wide
    as: robin
  - close: true
  - main: true
    plan: [{ <<: *net, variables: { cidrs: [office, vpn] } }]
    expect: { status: complete, lines: { net: applied } }
  - main: true
    plan: [{ <<: *net, variables: { cidrs: [office, vpn, world] } }]
    expect: { status: awaiting, check: { says: repeats a change that was rejected } }
