name: An expired removal deletes nothing and can be requested again
rules: [I7]
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://live.acme.example/ }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - command: destroy --env production --branch main
  - schedule: 1500
    expect: { status: expired, writes: 0, check: timed_out, clerk: [https://live.acme.example/] }
  - command: retry $run
    as: robin
    expect: { exit: 2, code: ENV_NOT_APPROVED, kind: destroy, writes: 0 }
