name: A branch that Neon has expired is created again by the next push
plan: [{ id: db, adapter: neon, op: branch, name: feat, expires_in_days: 1 }]
steps:
  - open: feat
    expect: { status: complete, warnings: [] }
  - push: true
    expect: { status: complete, warnings: [], writes: [] }
  - minutes: 1440
  - push: true
    expect: { status: complete, writes: [POST /**/branches, POST /**/reset_password] }
