name: Production takes a preview's resource with approval, and keeps it when the pull request closes
rules: [I13, I7]
plan:
  - { id: reports, adapter: neon, op: branch, name: reports }
  - { id: vars, adapter: vercel, op: env, values: { REPORTS_URL: { from: reports.connection_string } } }
steps:
  - open: draft
  - open: final
  - merge: true
    expect:
      status: awaiting
      lines: { reports: { status: update, changes: '"as":"move"', notes: { takes: "~from pr-1 (preview)" } } }
      check: { says: from pr-1 }
  - command: approve $digest
    on: main
    as: robin
    expect:
      { status: complete, lines: { reports: applied }, ledger: { reports: ["~lockkeeper"], vars: ["~REPORTS_URL"] } }
  - close: true
    on: draft
    expect: { kind: destroy, status: complete, neon: [reports], kept: ["~owned by main (production)"] }
  - command: destroy --env production
    on: main
    as: robin
  - command: approve $digest
    as: alex
    expect: { status: complete, neon: [] }
