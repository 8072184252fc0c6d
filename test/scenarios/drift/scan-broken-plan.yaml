name: An invalid plan file fails the scan and keeps earlier findings
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { drift: { enabled: true, schedule: 1h } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
steps:
  - main: true
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by hand } }]
  - schedule: 15
  - main: true
    plan: "nothing: like a plan"
    expect: { status: failed }
  - schedule: 60
    expect:
      kind: drift
      status: failed
      findings: { problem: PLAN_INVALID }
      found: { env: { drifted: ["env:preview:feat:MODE"], notified: 1 } }
      notices: []
