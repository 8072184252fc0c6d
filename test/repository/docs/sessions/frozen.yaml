name: Production is frozen, and what is approved waits until it no longer is
rules: [P7]
plan: [{ id: database, adapter: neon, op: branch, name: live, environments: [production] }]
steps:
  - main: true
    unheard: true
    as: kim
  - as: robin
    command: freeze production --until 6h --reason "year end" --stack lockkeeper
    expect: { exit: 0 }
  - command: apply --env production --stack lockkeeper
    expect: { exit: 2, code: ENV_NOT_APPROVED, writes: 0 }
  - as: robin
    command: approve $digest --stack lockkeeper
    expect: { exit: 2, code: FROZEN, writes: 0 }
  - as: robin
    command: unfreeze production --stack lockkeeper
    expect: { exit: 0 }
