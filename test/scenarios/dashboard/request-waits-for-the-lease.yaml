name: A dashboard request waits for a held lease and then repairs
rules: [I9, I11]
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
  - held: { minutes: 20, environment: preview }
  - checkbox: repair
    expect: { status: complete, vercel: { MODE@preview/feat: one }, dashboardRequests: [repair done] }
