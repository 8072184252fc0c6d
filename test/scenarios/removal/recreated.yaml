name: Recreating a production resource requires approval
rules: [I7]
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://live.acme.example/ }
steps:
  - main: true
    as: alex
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - command: recreate cb --env production --branch main
    as: kim
    expect: { exit: 2, code: ENV_NOT_APPROVED, status: awaiting, writes: 0, says: "then create replacement" }
  - command: approve $digest
    as: robin
    expect: { exit: 0, status: complete, clerk: [https://live.acme.example/] }
