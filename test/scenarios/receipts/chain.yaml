name: Every writing run adds one link to the chain of receipts, and a plan adds none
rules: [I6]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    expect: { status: complete }
  - command: plan
    expect: { writes: 0 }
  - push: true
    expect: { status: complete }
  - close: true
    expect: { status: complete }
