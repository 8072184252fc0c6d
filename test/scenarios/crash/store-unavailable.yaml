name: An unavailable store is retried and never treated as empty
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
  - push: true
    down: { store: table, key: "SCOPE#710382145#main#preview#pr-1 LEDGER", times: 3 }
    expect: { status: complete, writes: 0, lines: { db: unchanged }, codes: [STORE_UNREACHABLE] }
