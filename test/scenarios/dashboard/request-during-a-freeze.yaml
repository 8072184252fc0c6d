name: A frozen environment refuses a dashboard request until the freeze ends
policy:
  version: 1
  events: { push: [preview] }
  environments:
    preview: { drift: { enabled: true, schedule: 1h } }
    staging: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] }
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }]
steps:
  - main: true
    expect: { status: complete }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by hand } }]
  - schedule: 60
    expect: { rows: { preview: drift } }
  - command: freeze preview --until 2h --reason "year end"
    expect: { exit: 0 }
  - checkbox: repair
    expect:
      runs: []
      writes: 0
      dashboardRequests: [repair refused]
      checked: 0
      dashboardReplies: [FROZEN, "is frozen until", year end]
  - command: unfreeze preview
    expect: { exit: 0 }
  - checkbox: repair
    expect: { status: complete, vercel: { MODE@preview/feat: one } }
