name: An undo without --restore names the variable that points at what it deletes
rules: [I2]
plan:
  - { id: db, adapter: neon, op: branch, name: one }
  - { id: env, adapter: vercel, op: env, values: { URL: { from: db.connection_string } } }
steps:
  - main: true
  - command: approve $digest
    as: robin
  - main: true
    plan:
      - { id: db, adapter: neon, op: branch, name: two }
      - { id: env, adapter: vercel, op: env, values: { URL: { from: db.connection_string } } }
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - command: undo $run
    as: kim
    expect: { status: awaiting, lines: { db: { status: delete, notes: { leaves: ~variable URL } } } }
  - command: approve $digest
    as: robin
    expect:
      { status: complete, neon: [one], notUndone: [~still points at removed line db], says: [Not undone, --restore] }
