name: A local production removal needs approval, and the receipt marks the approver as unverified
rules: [I7]
host: machine
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://live.acme.example/ }
steps:
  - command: apply --env production --branch main
    expect: { exit: 2, code: ENV_NOT_APPROVED }
  - command: approve $digest
    expect: { exit: 0, status: complete }
  - command: destroy --env production --branch main
    expect: { exit: 2, code: ENV_NOT_APPROVED, kind: destroy, status: awaiting, writes: 0 }
  - command: approve $digest
    expect: { exit: 0, kind: destroy, status: complete, clerk: [], says: "unverified, self" }
