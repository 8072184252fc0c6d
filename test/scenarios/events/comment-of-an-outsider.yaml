name: A retry comment without write access starts nothing
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    chaos: [{ provider: neon, on: POST /projects/*/branches, fail: { status: 500 } }]
    expect: { status: failed }
  - comment: /lockkeeper retry
    as: mallory
    expect: { runs: [], writes: 0 }
