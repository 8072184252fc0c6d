name: A stack whose plan fails keeps its earlier findings and is never reported as in sync
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { drift: { enabled: true, schedule: 1h }, stacks: {} } }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1", b: "2" } }
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
steps:
  - main: true
  - stack: { live: { a: by hand } }
  - schedule: 60
    expect: { kind: drift, rows: { preview/net: drift } }
  - stack: { failsPlan: plan-failed }
  - schedule: 60
    expect:
      kind: drift
      status: failed
      findings: { net: { looked: failed } }
      rows: { preview: in-sync, preview/net: preview-failed }
  - stack: { failsPlan: null }
  - schedule: 60
    expect:
      kind: drift
      status: complete
      findings: { net: { looked: "yes", news: 0 } }
      rows: { preview/net: drift }
      notices: []
