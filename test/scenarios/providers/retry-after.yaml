name: A long Retry-After is respected without blocking a function
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    chaos: [{ provider: neon, on: POST /projects/*/branches, fail: { status: 429, retryAfter: 120 } }]
    expect: { status: complete, neon: [feat] }
