name: An approver's dashboard request for a stack approves both its repair and its pending changes
rules: [I7, P7]
policy:
  version: 1
  events: { push: [production] }
  environments:
    production:
      drift: { enabled: true, schedule: 1h }
      stacks: {}
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1", b: "2" } }
steps:
  - main: true
    expect:
      status: awaiting
      rows: { production/net: "pending, asking" }
      dashboard: ["**Apply** 2 pending changes · applies the whole stack"]
  - checkbox: { box: apply, environment: production, line: net }
    as: robin
    expect:
      kind: apply
      status: complete
      lines: { net: applied }
      rows: { production/net: in-sync }
      dashboardRequests: [apply done]
  - stack: { live: { a: by hand } }
  - main: true
    plan:
      - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1", b: "3" } }
    expect:
      { status: awaiting, rows: { production/net: "pending, asking" }, dashboard: ["**Apply** 2 pending changes"] }
  - checkbox: { box: apply, environment: production, line: net }
    as: robin
    expect: { status: complete, lines: { net: applied }, rows: { production/net: in-sync } }
