name: An adopted resource cannot be recreated
world:
  - neon.create: { name: feat }
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    expect: { status: complete }
  - command: apply --recreate db
    expect: { exit: 2, code: USAGE, says: "created none of its resources", writes: 0, neon: [feat] }
