name: A superseded commit's button approves nothing
rules: [I7]
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
    expect: { status: awaiting }
  - main: true
    plan:
      - { id: db, adapter: neon, op: branch, name: live-2 }
    expect: { runs: [superseded, awaiting] }
  - press: { verb: approve, first: true, of: 1 }
    as: robin
    expect: { runs: [], writes: 0, neon: [] }
