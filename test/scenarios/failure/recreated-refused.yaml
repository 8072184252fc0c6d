name: A failed recreate reports what was deleted, and the next apply creates it
rules: [I2]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    expect: { status: complete, neon: [feat] }
  - command: apply --recreate db
    chaos: [{ provider: neon, on: POST /projects/*/branches, fail: { status: 500 } }]
    expect:
      exit: 1
      status: failed
      neon: []
      managed: 0
      lines: { db: { status: failed, notes: { deleted: "~feat (not recreated)" } } }
      says: [deleted but not recreated, "deleted: "]
      comment: [deleted but not recreated]
  - command: apply
    expect: { status: complete, neon: [feat], lines: { db: applied } }
