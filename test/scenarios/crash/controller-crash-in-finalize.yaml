name: A run finishes exactly once after a crash during finalization
rules: [P5]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    fault: { of: objects.put, is: after }
    expect: { status: complete, neon: [feat] }
