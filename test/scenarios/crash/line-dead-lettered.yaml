name: A dead-lettered line job fails the run visibly
rules: [I11]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    down: { store: table, key: "CLAIM#", times: 60 }
    expect: { status: failed, lines: { db: { code: INTERRUPTED } }, writes: 0 }
