name: Editing a digest, run or environment in the issue cannot start anything the row does not show
rules: [I7]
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
  - editDashboard: { from: '- \[ \] (\*\*Repair\*\*.*) digest="[0-9a-f]{4}', to: '- [x] $1 digest="dead' }
    expect:
      {
        runs: [],
        writes: 0,
        vercel: { MODE@preview/feat: by hand },
        dashboardRequests: [repair refused],
        codes: [TICK_STALE],
        dashboardReplies: [TICK_STALE],
        rows: { preview: drift },
        checked: 0,
      }
