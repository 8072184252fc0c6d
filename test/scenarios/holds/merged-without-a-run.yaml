name: A comment finds the commit of a pull request that a merge queue pushed with another
rules: [P7, P14]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    staging: {}
    production:
      after: { environment: staging, soak: 1h }
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
plan: [{ id: db, adapter: neon, op: branch, name: "${ctx.env}", environments: [staging, production] }]
steps:
  - open: feat
  - enqueue: true
  - { open: docs, files: { NOTES.md: unrelated } }
  - enqueue: true
  - mergeQueue: true
  - comment: /lockkeeper reject the region is wrong
    on: feat
    as: robin
    expect: { comment: [so Lockkeeper set a hold, production is held] }
  - schedule: 61
  - { command: approve $digest, as: robin, expect: { status: complete } }
  - { main: true, files: { NOTES.md: later } }
  - comment: /lockkeeper hold --env production it is still wrong
    on: feat
    as: robin
    expect: { comment: [already] }
  - { command: unhold production, as: robin }
  - { open: develop, files: { DEVELOP.md: unrelated } }
  - { open: stacked, files: { OTHER.md: unrelated } }
  - base: develop
  - merge: true
  - comment: /lockkeeper hold it is wrong
    as: robin
    expect: { comment: [merge is not on main, --env] }
