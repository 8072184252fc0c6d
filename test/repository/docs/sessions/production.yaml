name: On a machine of one's own production asks, too
rules: [R1.25]
host: machine
plan: [{ id: database, adapter: neon, op: branch, name: live, environments: [production] }]
steps:
  - main: true
    unheard: true
  - command: apply --env production
    expect: { exit: 2, code: ENV_NOT_APPROVED, writes: 0 }
