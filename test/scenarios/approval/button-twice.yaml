name: A button pressed twice, and by two people, applies once
rules: [I7, I10]
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
  - press: approve
    as: robin
    undelivered: true
  - press: approve
    as: robin
    undelivered: true
  - press: approve
    as: alex
    expect: { status: complete, neon: [live], writes: 2 }
  - press: { verb: approve, first: true }
    as: robin
    expect: { runs: [], writes: 0 }
