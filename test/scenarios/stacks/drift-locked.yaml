name: A held state lock does not block a scan, but a repair waits, fails and leaves the row unchanged
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { drift: { enabled: true, schedule: 1h }, stacks: {} } }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1", b: "2" } }
steps:
  - main: true
  - stack: { lock: { who: ada@desk, since: "2026-01-01T00:00:00Z" }, live: { a: by hand } }
  - schedule: 60
    expect:
      kind: drift
      status: complete
      findings: { net: { looked: "yes", drifted: { infra/net/thing.a: changed } } }
      rows: { preview/net: drift }
  - checkbox: { box: repair, line: net }
    expect: { kind: drift, rows: { preview/net: drift }, dashboardRequests: [repair refused] }
  - stack: { lock: null }
  - checkbox: { box: repair, line: net }
    expect:
      kind: apply
      status: complete
      lines: { net: applied }
      rows: { preview/net: in-sync }
      dashboardRequests: [repair refused, repair done]
