name: Finalizing waits for an unavailable bucket
rules: [P5]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    down: { store: objects, key: receipts/, times: 3 }
    expect: { status: complete, neon: [feat] }
