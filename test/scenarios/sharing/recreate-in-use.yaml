name: A resource in use is not recreated, and its owner is told who else a change affects
rules: [I13]
plan:
  - { id: reports, adapter: neon, op: branch, name: reports }
  - { id: vars, adapter: vercel, op: env, branch: shared, values: { MODE: one } }
steps:
  - open: one
  - open: two
  - command: recreate reports
    on: one
    expect: { status: failed, writes: 0, lines: { reports: { code: RESOURCE_IN_USE, says: used by pr-2 (preview) } } }
  - push: true
    plan:
      - { id: reports, adapter: neon, op: branch, name: reports }
      - { id: vars, adapter: vercel, op: env, branch: shared, values: { MODE: two } }
    expect:
      { status: complete, lines: { vars: { status: applied, notes: { affects: "~also used by pr-2 (preview)" } } } }
  - close: true
    on: two
  - command: recreate reports
    on: one
    expect: { status: complete, lines: { reports: applied } }
