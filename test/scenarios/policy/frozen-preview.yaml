name: A frozen unprotected environment refuses an apply and gives the end time, reason and next step
rules: [P7]
plan: [{ id: db, adapter: neon, op: branch, name: feat }]
steps:
  - command: freeze preview --until 2h --reason "the database moves"
    as: robin
    expect: { exit: 0, says: "preview is frozen until" }
  - open: feat
    expect:
      status: failed
      problem: { code: FROZEN, says: "by robin: the database moves" }
      requests: 0
      neon: []
      comment: "the database moves"
  - command: plan
    expect: { exit: 0, warnings: [{ code: FROZEN }], writes: 0 }
  - command: runs
    expect: { exit: 0, says: "preview is frozen until" }
  - command: unfreeze preview
    as: alex
    expect: { exit: 0, says: "preview is no longer frozen" }
  - rerun: check
    expect: { status: complete, neon: [feat] }
