name: Two edited lines in production block each other, and the button reconciles both
plan:
  - { id: one, adapter: vercel, op: env, environments: [production], values: { ONE: ours } }
  - { id: two, adapter: vercel, op: env, environments: [production], values: { TWO: ours } }
steps:
  - open: feat
  - merge: true
  - comment: /lockkeeper approve $digest
    as: robin
  - edit:
      [
        { vercel.set: { key: ONE, target: production, value: by-hand } },
        { vercel.set: { key: TWO, target: production, value: by-hand } },
      ]
  - comment: /lockkeeper reconcile one --env production
    as: robin
    expect: { status: failed, writes: 0, lines: { two: { says: lockkeeper apply --reconcile } } }
  - command: status
    expect: { says: [Stopped, lockkeeper apply --reconcile --env production, "!run retry"] }
  - press: reconcile
    as: kim
    expect: { status: awaiting, writes: 0 }
  - comment: /lockkeeper approve $digest
    as: robin
    expect: { status: complete, vercel: { ONE@production: ours, TWO@production: ours } }
