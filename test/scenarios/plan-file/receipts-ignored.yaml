name: The receipts key is ignored with a warning
plan:
  version: 1
  receipts: local
  providers: { neon: { project: calm-river-12345678 } }
  changes: [{ id: db, adapter: neon, op: branch, name: feat }]
steps:
  - open: feat
    expect: { status: complete, warnings: [RECEIPTS_IGNORED] }
