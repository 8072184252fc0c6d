name: A non-approver cannot remove protected resources by command or comment
rules: [I7]
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
  - { id: old, adapter: clerk, op: redirect_allow, url: https://old.acme.example/ }
policy:
  version: 1
  environments:
    preview:
      protected: true
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
    staging: { approvers: [{ github: alex, aws: "arn:aws:iam::111122223333:user/alex" }] }
steps:
  - open: feat
    as: kim
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - push: true
    as: kim
    plan:
      - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
    expect:
      status: complete
      drift: [{ kind: orphan, line: old }]
      comment: an approver can comment `/lockkeeper prune old`
  - command: prune --all
    as: alex
    expect: { code: NOT_AN_APPROVER, says: "In preview", writes: 0 }
  - command: destroy
    as: alex
    expect: { code: NOT_AN_APPROVER, writes: 0 }
  - command: destroy
    as: nobody
    expect: { code: APPROVER_NOT_A_PERSON, writes: 0 }
  - comment: /lockkeeper prune --all
    as: alex
    expect:
      writes: 0
      comment: ["prune --all", "was not accepted", NOT_AN_APPROVER]
      clerk: [https://feat.acme.example/, https://old.acme.example/]
  - comment: /lockkeeper prune --all
    as: kim
    expect: { kind: prune, status: awaiting, lines: { old: delete }, writes: 0, comment: "Approval required" }
  - command: approve $digest
    as: robin
    expect: { exit: 0, kind: prune, status: complete, clerk: [https://feat.acme.example/] }
