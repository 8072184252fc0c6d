name: A repair that is rejected or not approved in time tells its requester to select the checkbox again
policy:
  version: 1
  events: { push: [production] }
  environments:
    production:
      required: 2
      drift: { enabled: true, schedule: 1d }
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
plan: [{ id: env, adapter: vercel, op: env, target: production, values: { MODE: one } }]
steps:
  - main: true
  - { command: approve $digest, as: alex }
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - edit: [{ vercel.set: { key: MODE, target: production, value: by hand } }]
  - schedule: 1440
    expect: { rows: { production: drift } }
  - checkbox: repair
    as: alex
    expect: { status: awaiting }
  - schedule: 43260
    expect: { dashboardReplies: [EXPIRED, select the dashboard checkbox again, "!INTERNAL"], writes: 0 }
  - checkbox: repair
    as: alex
    expect: { status: awaiting }
  - command: reject $digest
    as: robin
    expect:
      exit: 0
      dashboardReplies: [REJECTED, "!INTERNAL", "!run retry"]
      vercel: { MODE@production: by hand }
