name: An unknown adapter is refused with the valid names
plan:
  - { id: db, adapter: neno, op: branch, name: feat }
steps:
  - open: feat
    expect: { status: failed, problem: { code: ADAPTER_UNKNOWN, says: neon }, requests: 0 }
