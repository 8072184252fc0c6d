name: A request for outdated drift changes nothing, refreshes the row and notifies the requester once
rules: [I12]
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
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by another hand } }]
  - checkbox: repair
    expect:
      runs: [stale, complete]
      writes: 0
      vercel: { MODE@preview/feat: by another hand }
      rows: { preview: drift }
      dashboardRequests: [repair refused]
      checked: 0
      dashboardReplies: ["@kim", TICK_STALE, "!DRIFT_GONE"]
  - checkbox: repair
    expect:
      status: complete
      vercel: { MODE@preview/feat: one }
      rows: { preview: in-sync }
      dashboardRequests: [repair refused, repair done]
