name: A listing failure after an apply neither fails the run nor reports unmanaged resources
world: [{ neon.create: { name: somebodys } }]
plan: [{ id: db, adapter: neon, op: branch, name: feat }]
steps:
  - open: feat
    expect: { status: complete, drift: [{ kind: unmanaged, line: db, key: "~somebodys" }], neon: [feat, somebodys] }
  - push: true
    chaos:
      [{ provider: neon, on: GET /projects/*/branches, skip: 2, times: 9, fail: { status: 403, message: not for you } }]
    expect: { status: complete, lines: { db: unchanged }, drift: [], writes: 0 }
