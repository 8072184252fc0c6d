name: Stack drift is found by a scan, notified once and repaired from the stack's dashboard row
rules: [I7, I10]
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { drift: { enabled: true, schedule: 1h }, stacks: {} } }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1", b: "2" } }
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
steps:
  - main: true
    expect: { status: complete, rows: { preview: in-sync, preview/net: in-sync } }
  - stack: { live: { a: by hand } }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by hand } }]
  - schedule: 60
    expect:
      kind: drift
      status: complete
      findings:
        net: { looked: "yes", news: 1, drifted: { infra/net/thing.a: changed }, pending: [] }
        repair: [env]
        apply: null
      found: { net: { drifted: [infra/net/thing.a], notified: 1 }, env: { notified: 1 } }
      rows: { preview: drift, preview/net: drift }
      dashboard: ["**stack `net` of `main` in `preview`**", "**Repair** 1 drifted resource in the stack", "!by hand"]
      drift: [{ kind: changed, line: env }, { kind: changed, line: net }]
      writes: 0
  - schedule: 60
    expect: { kind: drift, findings: { net: { news: 0 } }, notices: [] }
  - checkbox: { box: repair, line: net }
    expect:
      kind: apply
      status: complete
      report: { ticked: { box: repair, by: kim } }
      lines: { net: applied }
      vercel: { MODE@preview/feat: by hand }
      rows: { preview: drift, preview/net: in-sync }
      dashboardRequests: [repair done]
      checked: 0
