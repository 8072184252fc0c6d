name: A request stays open while GitHub hides the repository
rules: [P6]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - main: true
  - schedule: 15
    chaos: [{ provider: github, on: ["GET /repos/*/*", "GET /repos/**"], times: 1000, fail: { status: 404 } }]
  - command: approve $digest1
    as: robin
    expect: { status: complete, neon: [feat] }
