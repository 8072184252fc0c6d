name: An unknown op is refused with the valid names
plan:
  - { id: db, adapter: neon, op: brunch, name: feat }
steps:
  - open: feat
    expect: { status: failed, problem: { code: OP_UNKNOWN, says: branch }, requests: 0 }
