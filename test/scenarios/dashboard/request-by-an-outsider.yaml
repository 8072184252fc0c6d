name: A request without write access gets a refusal, a bot's is ignored, and the checkbox is cleared
rules: [I5]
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
    as: stranger
    expect:
      runs: []
      writes: 0
      dashboardRequests: [repair refused]
      checked: 0
      dashboardReplies: ["@stranger", NOT_AN_APPROVER]
  - checkbox: repair
    as: renovate[bot]
    expect: { runs: [], writes: 0, dashboardRequests: [repair refused, repair refused], checked: 0 }
  - checkbox: repair
    expect: { status: complete, vercel: { MODE@preview/feat: one }, checked: 0 }
