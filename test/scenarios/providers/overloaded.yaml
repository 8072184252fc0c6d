name: Temporary provider failures are retried until the line is applied
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    chaos: [{ provider: neon, on: POST /projects/*/branches, times: 2, fail: { status: 429 } }]
    expect: { status: complete, neon: [feat] }
