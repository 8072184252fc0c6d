name: A table write is recognized as applied after a lost response
rules: [P4]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    fault: { of: table.write, after: 4, line: db, is: lost }
    expect: { status: complete, neon: [feat], writes: 2 }
