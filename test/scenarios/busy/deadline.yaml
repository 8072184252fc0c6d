name: A provider that is busy for an hour fails the line with its last response
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
settings: { neon: { operationMs: 7200000 } }
world: [{ neon.create: { name: other } }]
steps:
  - open: feat
    expect:
      status: failed
      neon: [other]
      lines: { db: { code: WAIT_TIMEOUT, says: [one hour, "423", lockkeeper run retry] } }
