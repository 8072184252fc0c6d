name: A recreate waits for the provider to finish deleting
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
settings: { neon: { operationMs: 12000 } }
steps:
  - open: feat
    expect: { status: complete, neon: [feat] }
  - minutes: 1
  - command: apply --recreate db
    expect: { status: complete, neon: [feat], lines: { db: { status: applied, notes: { recreated: "*" } } } }
