name: A run that failed can be run again, and then applies
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    chaos: [{ provider: neon, on: POST /projects/*/branches, fail: { status: 500 } }]
    expect: { status: failed, lines: { db: { status: failed, code: PROVIDER_TRANSIENT } } }
  - comment: /lockkeeper retry
    expect: { status: complete, neon: [feat] }
