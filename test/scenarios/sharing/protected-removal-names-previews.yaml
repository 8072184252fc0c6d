name: A protected removal names the previews that use the resource, and a new one needs a new approval
rules: [I13, I7, I12]
plan: &plan
  - { id: reports, adapter: neon, op: branch, name: reports }
steps:
  - main: true
    plan: *plan
  - command: approve $digest
    as: robin
  - open: one
  - command: destroy --env production
    on: main
    as: robin
    expect:
      status: awaiting
      lines: { reports: { status: delete, changes: still used by pr-1 (preview) } }
      says: still used by pr-1
  - open: two
  - command: approve $digest
    on: main
    as: alex
    expect: { status: awaiting, neon: [reports], lines: { reports: { changes: "pr-1 (preview), pr-2 (preview)" } } }
  - close: true
    on: one
  - command: approve $digest
    on: main
    as: alex
    expect: { status: complete, neon: [] }
  - push: true
    on: two
    expect: { status: complete, neon: [reports], managed: 1 }
  - close: true
    expect: { status: complete, neon: [] }
