name: A command reports that a delayed line will be retried automatically
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    unheard: true
  - command: apply
    chaos: [{ provider: neon, on: "GET /projects/*/branches", fail: { status: 429, retryAfter: 60 } }]
    expect: { exit: 0, status: complete }
