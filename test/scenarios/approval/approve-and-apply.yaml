name: A push to production writes nothing until it is approved
rules: [I7]
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
    expect: { status: awaiting, environment: production, writes: 0, check: action_required, lines: { db: create } }
  - command: approve $digest
    as: robin
    expect: { exit: 0, status: complete, neon: [live] }
