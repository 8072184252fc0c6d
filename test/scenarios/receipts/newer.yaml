name: A receipt of a newer format is refused
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
  - tamper: { format: 99 }
  - push: true
    expect: { problem: RECEIPT_VERSION, writes: 0, neon: [feat] }
