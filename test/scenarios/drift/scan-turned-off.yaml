name: Disabling scans skips the next scan and deletes the schedule
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { drift: { enabled: true, schedule: 1h } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
steps:
  - main: true
  - main: true
    files: { lockkeeper.yaml: "{ version: 1, events: { push: [preview] } }" }
  - schedule: 60
    expect: { runs: [], requests: 0, notices: [] }
  - schedule: 60
    expect: { runs: [], requests: 0, log: "!scans" }
