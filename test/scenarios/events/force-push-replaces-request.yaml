name: A request that a force push replaced is not said to be part of the next release
rules: [P6]
policy:
  version: 1
  events: { pull_request: [] }
plan: [{ id: db, adapter: neon, op: branch, name: one }]
steps:
  - main: true
  - open: feat
    plan: [{ id: db, adapter: neon, op: branch, name: two }]
  - merge: true
  - minutes: 1
  - main: { back: 1 }
    expect: { comments: { feat: [A force push removed this merge, "!includes this merge"] } }
