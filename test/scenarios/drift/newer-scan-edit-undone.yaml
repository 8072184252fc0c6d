name: An edit that was undone after the scan costs a waiting release no new approval
rules: [P7]
policy:
  version: 1
  events: { push: [production] }
  environments:
    production:
      drift: { enabled: true, schedule: 1h }
      stacks: {}
      slack: { channel: C0RELEASES }
      approvers: [{ github: robin, slack: U0000ROBIN, aws: "arn:aws:iam::111122223333:user/robin" }]
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }
  - &env { id: env, adapter: vercel, op: env, target: production, values: { MODE: one } }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    plan:
      - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "2" } }
      - *env
  - edit: [{ vercel.set: { key: MODE, target: production, value: by hand } }]
  - schedule: 60
  - edit: [{ vercel.set: { key: MODE, target: production, value: one } }]
  - click: Approve
    as: robin
    expect: { status: complete, questions: 1, lines: { net: applied, env: unchanged } }
