name: A reconcile overwrites the edit that its request named, and asks again about a newer one before any write
rules: [P7]
policy:
  version: 1
  events: { push: [production] }
  environments:
    production:
      drift: { enabled: true, schedule: 1h, notify: false }
      allow_self: true
      slack: { channel: C0RELEASES }
      approvers: [{ github: robin, slack: U0000ROBIN, aws: "arn:aws:iam::111122223333:user/robin" }]
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { MODE: one, SIZE: small } }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - edit: [{ vercel.set: { key: MODE, target: production, value: by hand } }]
  - command: apply --env production --branch main --reconcile
    as: robin
    expect: { status: awaiting, says: [Overwrites 1 change, "!by hand"] }
  - edit: [{ vercel.set: { key: SIZE, target: production, value: by hand } }]
  - schedule: 60
  - click: Approve
    as: robin
    expect: { status: awaiting, writes: 0, stops: [{ step: guard }], card: [A newer scan found, Overwrites 2 changes] }
  - schedule: 60
  - click: Approve
    as: robin
    expect: { status: complete, vercel: { MODE@production: one, SIZE@production: small }, card: "!Roll back" }
