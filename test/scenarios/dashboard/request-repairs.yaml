name: A repair request reverts only drift, updates the row and clears the checkbox
rules: [I7, I10]
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { drift: { enabled: true, schedule: 1h } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/one, depends_on: [env] }
steps:
  - main: true
    expect: { status: complete, rows: { preview: in-sync } }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by hand } }]
  - schedule: 60
    expect: { kind: drift, rows: { preview: drift }, checked: 0 }
  - checkbox: repair
    expect:
      kind: apply
      status: complete
      report: { ticked: { box: repair, by: kim } }
      lines: { env: applied }
      vercel: { MODE@preview/feat: one }
      rows: { preview: in-sync }
      dashboardRequests: [repair done]
      checked: 0
