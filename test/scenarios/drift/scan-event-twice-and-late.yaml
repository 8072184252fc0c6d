name: Duplicate and late schedule events start no scan, but the next event does
rules: [I10, P6]
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { drift: { enabled: true, schedule: 1h } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
steps:
  - main: true
  - schedule: 15
    expect: { kind: drift, findings: { by: schedule } }
  - schedule: { again: true }
    expect: { runs: [], requests: 0 }
  - schedule: { minutes: 61, late: 16 }
    expect: { runs: [], requests: 0, log: arrived too late }
  - schedule: 15
    expect: { kind: drift, findings: { by: schedule } }
