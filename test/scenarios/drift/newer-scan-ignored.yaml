name: Ignored drift does not stop a waiting release
rules: [P7]
policy:
  version: 1
  events: { push: [production] }
  environments:
    production:
      drift:
        {
          enabled: true,
          schedule: 1h,
          ignore: [{ line: net, reason: tuned by hand }, { line: env, reason: tuned by hand }],
        }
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
  - stack: { live: { a: by hand } }
  - edit: [{ vercel.set: { key: MODE, target: production, value: by hand } }]
  - schedule: 60
  - click: Approve
    as: robin
    expect: { status: complete, round: 1, vercel: { MODE@production: by hand } }
