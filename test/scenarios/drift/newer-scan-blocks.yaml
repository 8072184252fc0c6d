name: A waiting release writes no line if a newer scan shows an edit that blocks one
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
  - &env { id: env, adapter: vercel, op: env, target: production, values: { MODE: one }, depends_on: [net] }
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
  - command: approve $digest
    as: robin
    expect:
      exit: 1
      code: DRIFT_CHANGED
      writes: 0
      vercel: { MODE@production: by hand }
  - command: plan --env production
    expect: { lines: { net: update, env: { status: blocked, code: DRIFT_CHANGED } } }
