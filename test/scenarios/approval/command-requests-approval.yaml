name: An apply to production exits with the approval request and the next command
plan:
  - { id: db, adapter: neon, op: branch, name: live, environments: [production] }
steps:
  - main: true
    unheard: true
  - command: apply --env production
    expect: { exit: 2, code: ENV_NOT_APPROVED, says: lockkeeper approve, writes: 0 }
