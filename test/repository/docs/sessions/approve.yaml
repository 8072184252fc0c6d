name: Production asks, and a person approves exactly what was shown
rules: [R1.25, R1.42]
plan: [{ id: database, adapter: neon, op: branch, name: live, environments: [production] }]
steps:
  - main: true
    unheard: true
    as: kim
  - command: apply --env production --stack lockkeeper
    expect: { exit: 2, code: ENV_NOT_APPROVED, writes: 0 }
  - as: robin
    command: approve $digest --stack lockkeeper
    expect: { exit: 0, status: complete, neon: [live] }
