name: A missing credential blocks only its line
secrets: { NEON_API_KEY: null }
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    expect: { status: failed, lines: { db: { code: PROVIDER_AUTH, says: NEON_API_KEY } }, writes: 0 }
