name: A local approval during a freeze is recorded and listed, without promising an automatic apply
rules: [P7]
host: machine
policy:
  version: 1
  environments:
    production: { required: 2, approvers: [{ github: kim }, { github: robin }] }
plan: [{ id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: classic } }]
steps:
  - main: true
    unheard: true
  - command: freeze production --until 2h --reason "year end"
  - command: apply --env production
    expect: { exit: 2, code: ENV_NOT_APPROVED, says: ["Waiting for approval", "!of 2"], writes: 0 }
  - command: runs
    expect: { says: ["Waiting for approval:", "lockkeeper approve", "!of 2"] }
  - command: approve $digest
    expect:
      exit: 2
      code: FROZEN
      says:
        - "blocked by a freeze"
        - "by kim"
        - "is frozen until"
        - "next apply in this folder"
        - "Approved, but frozen"
        - "!lockkeeper approve"
      writes: 0
  - command: runs
    expect:
      says:
        ["Approved by", "waiting for the freeze to end", "lockkeeper env unfreeze production", "!lockkeeper approve"]
  - command: unfreeze production
    expect: { exit: 0, status: complete }
