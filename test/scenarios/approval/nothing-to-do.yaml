name: A plan without changes needs no approval
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    files: { other.md: text }
    expect: { status: complete, writes: 0, lines: { db: unchanged } }
