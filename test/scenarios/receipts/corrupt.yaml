name: A receipt that does not parse stops the run with a clear code, and is never taken for an empty ledger
rules: [I6]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
  - tamper: "{ not json"
  - push: true
    expect: { problem: RECEIPT_CORRUPT, writes: 0, neon: [feat] }
