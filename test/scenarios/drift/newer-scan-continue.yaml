name: With on_failure continue, a line that a newer scan blocks is left out only after a new approval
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
  - &env { id: env, adapter: vercel, op: env, target: production, values: { MODE: one } }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    plan:
      version: 1
      on_failure: continue
      changes: [*env, { id: cb, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }]
  - edit: [{ vercel.set: { key: MODE, target: production, value: by hand } }]
  - schedule: 60
  - command: approve $digest
    as: robin
    expect: { status: awaiting, writes: 0, lines: { env: { code: DRIFT_CHANGED } } }
  - command: approve $digest
    as: robin
    expect: { exit: 1, clerk: [https://one.acme.example/], vercel: { MODE@production: by hand } }
