name: A request that GitHub cannot authorize does nothing and is refused after ten minutes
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
  - checkbox: repair
    chaos: [{ provider: github, on: "GET /repos/*/*/collaborators/*/permission", times: 999, fail: { status: 503 } }]
    expect:
      runs: []
      writes: 0
      dashboardRequests: [repair refused]
      codes: [TICK_UNVERIFIED]
      dashboardReplies: [TICK_UNVERIFIED]
