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
  - tick: 15
  - main: true
    plan: "nothing: like a plan"
    expect: { status: failed }
  - tick: 60
    expect:
      kind: drift
      status: failed
      findings: { problem: PLAN_INVALID }
      found: { env: { drifted: ["env:preview:feat:MODE"], told: 1 } }
      notices: []
