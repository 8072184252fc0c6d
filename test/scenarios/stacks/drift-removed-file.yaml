name: A deleted stack resource is shown as missing and recreated from the dashboard
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { drift: { enabled: true, schedule: 1h }, stacks: {} } }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1", b: "2" } }
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
steps:
  - main: true
  - stack: { live: { b: null } }
  - schedule: 60
    expect:
      kind: drift
      findings: { net: { drifted: { infra/net/thing.b: missing }, pending: [] } }
      rows: { preview: in-sync, preview/net: drift }
      dashboard: ["Managed resources are missing: stack `net` of `main` in `preview`", "recreates 1 missing resource"]
  - checkbox: { box: repair, line: net }
    expect: { status: complete, lines: { net: applied }, rows: { preview/net: in-sync } }
