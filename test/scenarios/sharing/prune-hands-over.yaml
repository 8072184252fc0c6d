name: Prune and undo hand a resource to its user, and removing a line ends its use
rules: [I13, I8]
plan:
  - { id: reports, adapter: neon, op: branch, name: reports }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://shared.acme.example/ }
steps:
  - open: one
  - open: two
  - push: true
    on: one
    plan: [{ id: cb, adapter: clerk, op: redirect_allow, url: https://shared.acme.example/ }]
  - command: prune reports
    expect: { status: complete, writes: 0, neon: [reports], kept: ["~still used by pr-2"] }
  - push: true
    on: two
    plan: []
    expect: { status: complete, drift: [{ kind: orphan, line: reports }], managed: 1 }
  - command: prune reports
    expect: { status: complete, neon: [] }
  - close: true
    on: one
    expect: { status: complete, clerk: [] }
