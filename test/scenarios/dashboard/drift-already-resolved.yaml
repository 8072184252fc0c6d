name: Repairing drift that is already resolved succeeds and reports no changes
rules: [I3]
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
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: one } }]
  - checkbox: repair
    expect:
      status: complete
      warnings: [DRIFT_GONE]
      writes: 0
      rows: { preview: in-sync }
      dashboardRequests: [repair done]
      dashboardReplies: [DRIFT_GONE]
