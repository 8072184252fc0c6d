# The clock starts on Monday at 08:00 UTC.
name: A dashboard repair in production waits for the window
rules: [P7]
policy:
  version: 1
  environments:
    production:
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
      slack: { channel: C0RELEASES }
      windows: [{ deny: Tue-Wed, zone: UTC }]
      drift: { enabled: true, schedule: 1h }
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { MODE: one } }
  - { id: other, adapter: vercel, op: env, target: production, values: { OTHER: one } }
steps:
  - main: true
  - command: approve $digest
    as: robin
  - edit: [{ vercel.set: { key: MODE, target: production, value: by hand } }]
  - schedule: 1020
  - checkbox: repair
    as: robin
    expect:
      { status: awaiting, writes: 0, drift: [{ kind: changed, line: env }], card: [MODE, "!No longer in the plan"] }
  - schedule: 1500
    expect: { writes: 0 }
  - schedule: 1330
    expect: { vercel: { MODE@production: one } }
