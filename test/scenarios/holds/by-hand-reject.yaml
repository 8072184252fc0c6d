name: A rejection without a digest holds a soaking commit, and a hold voids the approval of a waiting one
rules: [P7, P14]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    staging: {}
    production:
      after: { environment: staging, soak: 1h }
      slack: { channel: C0RELEASES }
      windows: [{ allow: "Mon 12:00-18:00", zone: UTC }]
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, slack: U0000ALEX }
plan: [{ id: db, adapter: neon, op: branch, name: "${ctx.env}", environments: [staging, production] }]
steps:
  - open: feat
  - merge: true
  - command: reject 0123456789ab
    as: robin
    expect: { code: QUESTION_UNKNOWN, says: [lockkeeper env hold production --reason] }
  - comment: /lockkeeper reject 0123456789ab
    as: robin
    expect: { comment: [/lockkeeper hold --env production why] }
  - comment: /lockkeeper reject the region is wrong
    as: kim
    expect: { comment: [kim is not an approver] }
  - comment: /lockkeeper reject the region is wrong
    as: robin
    expect: { comment: [so Lockkeeper set a hold, production is held], holdNotice: [the region is wrong] }
  - command: unhold production
    as: robin
    expect: { says: [no longer held, is soaking in staging until] }
  - schedule: 61
  - comment: /lockkeeper reject
    as: robin
    expect: { comment: [It needs a plan digest, /lockkeeper hold REASON] }
  - command: approve $digest
    as: robin
    expect: { status: awaiting, code: FROZEN }
  - click: Hold
    as: alex
    expect: { status: awaiting, questions: 2, check: { says: [alex stopped commit] } }
  - schedule: 240
    expect: { writes: 0 }
  - command: approve $digest
    as: robin
    expect: { status: complete, neon: [production, staging], holdNotice: [was lifted, with the approval of run] }
  - comment: /lockkeeper hold it is still wrong
    as: robin
    expect: { comment: [may be released already, --env] }
