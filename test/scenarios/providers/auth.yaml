name: A credential that the provider refuses is named, with where to create one
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    chaos: [{ provider: neon, on: "GET /**", times: 99, fail: { status: 401 } }]
    expect:
      { status: failed, lines: { db: { code: PROVIDER_AUTH, says: [NEON_API_KEY, console.neon.tech] } }, writes: 0 }
