name: A crash while starting a scan is retried and does not delay the next scan
rules: [P1, I11]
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
    fault: { of: table.write, after: 1, is: after }
    expect: { runs: [complete], findings: { env: { news: 1 } }, notices: [["env:preview:feat:MODE"]] }
  - schedule: 60
    expect: { runs: [complete], findings: { env: { news: 0 } }, notices: [] }
