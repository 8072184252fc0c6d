name: A pull request reopened after its destroy is applied again
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
  - close: true
    expect: { kind: destroy, status: complete, neon: [] }
  - reopen: true
    expect: { kind: apply, status: complete, neon: [feat] }
