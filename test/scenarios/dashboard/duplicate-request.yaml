name: A duplicate webhook or a second requester starts only one run
rules: [I10, P6]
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
  - checkbox: repair
    undelivered: true
  - redeliver: true
    expect:
      # The repair, and the scan that checks it.
      runs: [complete, complete]
      dashboardRequests: [repair done]
      vercel: { MODE@preview/feat: one }
      rows: { preview: in-sync }
  - redeliver: true
    expect: { runs: [], writes: 0 }
