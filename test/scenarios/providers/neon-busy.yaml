name: A project that is busy with an operation is waited for
settings: { neon: { operationMs: 5000 } }
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: second, adapter: neon, op: branch, name: feat-2 }
steps:
  - open: feat
    expect: { status: complete, neon: [feat, feat-2] }
