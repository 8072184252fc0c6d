name: Forgetting a protected line needs an approver and an approval, and a retry still deletes nothing
rules: [I7, I6]
policy:
  version: 1
  environments:
    production:
      approvers:
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
    staging: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] }
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
  - command: approve $digest
    as: robin
  - command: forget db --env production
    as: kim
    expect: { code: NOT_AN_APPROVER }
  - command: forget --env production
    as: alex
    expect: { code: USAGE, says: Name the line }
  - main: true
    plan: []
  - command: forget db --env production
    as: alex
    expect: { exit: 2, status: awaiting, report: { forgets: true }, says: [Lockkeeper forget of, forget (not delete)] }
  - command: reject $digest
    as: robin
  - command: retry $run
    as: alex
    expect: { status: awaiting, report: { forgets: true } }
  - command: approve $digest
    as: robin
    expect:
      { exit: 0, writes: 0, neon: [live], managed: 0, kept: [Neon branch live (forgotten)], says: 1 line forgotten }
