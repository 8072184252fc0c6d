name: A reset in a protected environment waits for approval, and survives a lost response
rules: [I2, P7]
plan: [{ id: db, adapter: neon, op: branch, name: reports, reset_on: 1 }]
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    plan: [{ id: db, adapter: neon, op: branch, name: reports, reset_on: 2 }]
    expect: { writes: [] }
  - command: approve $digest
    as: robin
    chaos: [{ provider: neon, on: POST /**/restore, drop: true }]
    expect: { status: complete, writes: [POST /**/restore, POST /**/reset_password] }
