name: Nobody approves a pull request that they opened or put in the merge queue, wherever it is in the group
rules: [I7]
plan:
  - { id: login, adapter: clerk, op: redirect_allow, url: "https://${ctx.scope}.acme.example/" }
steps:
  - open: { branch: first, author: kim }
  - enqueue: true
    as: robin
  - open: { branch: second, author: mona }
  - enqueue: true
    as: mona
  - mergeQueue: true
    expect: { status: awaiting }
  - command: approve $digest
    as: kim
    expect: { exit: 2, code: NOT_AN_APPROVER, writes: 0 }
  - press: approve
    as: robin
    expect: { writes: 0, check: { conclusion: action_required, says: NOT_AN_APPROVER } }
  - press: approve
    as: alex
    expect: { status: complete }
