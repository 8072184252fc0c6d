name: An edit in a cluster that a newer scan found stops the waiting release before any line writes
rules: [P7]
policy:
  version: 1
  events: { push: [production] }
  environments:
    production:
      drift: { enabled: true, schedule: 1h }
      stacks: {}
      allow_self: true
      slack: { channel: C0RELEASES }
      approvers: [{ github: robin, slack: U0000ROBIN, aws: "arn:aws:iam::111122223333:user/robin" }]
secrets:
  KUBECONFIG: '{"clusters":[{"name":"it","cluster":{"server":"https://one"}}],"users":[{"user":{"token":"CANARY-token"}}]}'
plan:
  - &app
    id: app
    adapter: helm
    op: release
    chart: deploy/chart
    name: shop
    namespace: web
    kubeconfig: { secret: "env://KUBECONFIG" }
    values: { a: "1" }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    plan:
      - *app
      - { id: env, adapter: vercel, op: env, target: production, values: { MODE: one } }
  - release: { a: by hand }
  - schedule: 60
  - command: approve $digest
    as: robin
    expect: { exit: 1, code: DRIFT_CHANGED, writes: 0 }
  - command: apply --env production --branch main --reconcile
    as: robin
    expect: { status: awaiting, card: [Overwrites 1 change, ConfigMap/web/a, "!by hand"] }
  - schedule: 60
  - command: approve $digest
    as: robin
    expect: { status: complete, round: 1, lines: { app: applied, env: applied } }
