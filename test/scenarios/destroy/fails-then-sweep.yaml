name: A destroy that fails names what is left, and the schedule tries again
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
  - close: true
    chaos: [{ provider: neon, on: DELETE /projects/*/branches/*, times: 99, fail: { status: 500 } }]
    expect:
      kind: destroy
      status: failed
      lines: { db: { status: destroy_failed, code: DESTROY_FAILED, says: feat } }
      managed: 1
      neon: [feat]
  - schedule: 30
    expect: { status: complete, neon: [] }
