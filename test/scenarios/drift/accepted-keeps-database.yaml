name: A database that an accepted line still names becomes an orphan only when that line is applied
plan:
  - { id: db, adapter: neon, op: branch, name: one }
  - &env { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours, URL: { from: db.host } } }
steps:
  - open: feat
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - command: accept env --until 5d --reason why
  - push: true
    plan: [{ id: db, adapter: neon, op: branch, name: two }, *env]
    expect: { status: complete, comment: It is kept until line }
  - command: prune --all
    expect: { writes: 0 }
  - command: apply --reconcile
    expect: { status: complete }
  - command: prune --all
    expect: { writes: [DELETE /**/branches/*] }
