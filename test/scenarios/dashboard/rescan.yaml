name: A rescan refreshes the rows, clears its checkbox and writes nothing
rules: [I4]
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
  - checkbox: rescan
    expect:
      kind: drift
      status: complete
      findings: { by: person }
      writes: 0
      rows: { preview: in-sync }
      dashboardRequests: [rescan done]
      checked: 0
  - checkbox: rescan
    as: stranger
    expect: { runs: [], dashboardRequests: [rescan done, rescan refused], dashboardReplies: ["@stranger"] }
