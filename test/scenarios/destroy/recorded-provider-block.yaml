name: Destroy uses the provider block recorded with each entry, whatever the plan says now
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
  - push: true
    unheard: true
    plan:
      version: 1
      providers: { neon: { project: another-project } }
      changes: [{ id: db, adapter: neon, op: branch, name: feat }]
  - close: true
    expect: { kind: destroy, status: complete, neon: [] }
