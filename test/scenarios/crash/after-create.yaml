name: A crash after a create does not produce a duplicate
rules: [P4]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    fault: { of: provider.fetch, after: 1, line: db, is: after }
    expect: { status: complete, neon: [feat], ledger: { db: ["lockkeeper branch:feat"] }, writes: 2 }
