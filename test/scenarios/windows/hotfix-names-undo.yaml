# The clock starts on Monday at 08:00 UTC.
name: A hotfix comment names the undo that waits for the window
rules: [P7]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    production:
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
      windows: [{ allow: "Mon 08:00-10:00", zone: UTC }]
plan: [{ id: db, adapter: neon, op: branch, name: live }]
steps:
  - open: feat
  - merge: true
  - command: approve $digest
    as: robin
  - minutes: 130
  - command: undo $run
    as: alex
  - command: approve $digest
    as: robin
    expect: { code: FROZEN }
  - comment: /lockkeeper hotfix The site is down
    as: robin
    expect: { runs: [], comment: [(undo in production, /lockkeeper hotfix, "!after the merge"] }
  - comment: /lockkeeper hotfix $run The site is down
    as: robin
    expect: { status: complete, neon: [] }
