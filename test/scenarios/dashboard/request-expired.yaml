name: A dashboard request expires if its run cannot start writing within an hour
rules: [I11]
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { drift: { enabled: true, schedule: 1h } } }
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }]
steps:
  - main: true
    expect: { status: complete }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by hand } }]
  - schedule: 60
    expect: { rows: { preview: drift } }
  - held: { minutes: 90, environment: preview }
  - checkbox: repair
    expect:
      {
        runs: [expired, complete],
        writes: 0,
        vercel: { MODE@preview/feat: by hand },
        dashboardRequests: [repair expired],
        checked: 0,
        dashboardReplies: [EXPIRED, Select the checkbox again],
      }
