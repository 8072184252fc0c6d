name: The requester cannot approve a protected removal
rules: [I7]
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://live.acme.example/ }
steps:
  - main: true
    as: alex
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - command: destroy --env production --branch main
    as: kim
    expect: { exit: 2, status: awaiting }
  - command: approve $digest
    as: kim
    expect: { exit: 2, code: NOT_AN_APPROVER, writes: 0, clerk: [https://live.acme.example/] }
  - command: approve $digest
    as: robin
    expect: { exit: 0, status: complete, clerk: [] }
