name: An unknown project is named in the error
plan:
  version: 1
  providers: { neon: { project: no-such-project-1 } }
  changes: [{ id: db, adapter: neon, op: branch, name: feat }]
steps:
  - open: feat
    expect: { status: failed, lines: { db: { code: PROVIDER_NOT_FOUND } }, writes: 0 }
