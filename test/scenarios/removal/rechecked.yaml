name: With recheck, a removal stops before its first delete if a resource is missing
rules: [I12]
policy:
  version: 1
  environments:
    production:
      recheck: true
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://live.acme.example/ }
  - { id: other, adapter: clerk, op: redirect_allow, url: https://other.acme.example/ }
steps:
  - main: true
    as: alex
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - command: destroy --env production --branch main
  - edit: [{ clerk.delete: { url: https://other.acme.example/ } }]
  - command: approve $digest
    as: robin
    expect:
      exit: 2
      status: awaiting
      writes: 0
      stops: [{ step: guard, cause: drift, differs: true }]
      lines: { cb: delete, other: unchanged }
  - command: approve $digest
    as: robin
    expect: { exit: 0, kind: destroy, status: complete, clerk: [], managed: 0 }
