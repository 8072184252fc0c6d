name: An invalid response is reported, and the created resource is found again
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    chaos: [{ provider: neon, on: "GET /projects/*/branches", times: 99, nonsense: html }]
    expect: { status: failed, lines: { db: { code: PROVIDER_RESPONSE } }, writes: 0 }
