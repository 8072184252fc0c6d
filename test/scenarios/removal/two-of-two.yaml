name: A removal that requires two approvals excludes its requester
rules: [I7]
policy:
  version: 1
  environments:
    production:
      required: 2
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://live.acme.example/ }
steps:
  - main: true
    as: kim
  - command: approve $digest
    as: robin
  - command: approve $digest
    as: alex
    expect: { exit: 0, status: complete, clerk: [https://live.acme.example/] }
  - command: destroy --env production --branch main
    as: kim
    expect: { exit: 2, status: awaiting }
  - command: approve $digest
    as: kim
    expect: { exit: 2, code: NOT_AN_APPROVER, writes: 0 }
  - command: approve $digest
    as: robin
    expect: { exit: 2, status: awaiting, writes: 0, clerk: [https://live.acme.example/] }
  - command: approve $digest
    as: alex
    expect: { exit: 0, kind: destroy, status: complete, clerk: [], managed: 0 }
