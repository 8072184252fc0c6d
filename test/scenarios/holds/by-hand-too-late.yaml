name: A hold on a commit that is already live says so, and names the way back
rules: [P7, P14]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    staging: {}
    production:
      after: { environment: staging, soak: 1h }
      slack: { channel: C0RELEASES }
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, slack: U0000ROBIN }
      rules: [{ name: databases, match: { op: neon.branch, address: "*extra*" }, then: allow }]
plan:
  - &db { id: db, adapter: neon, op: branch, name: "${ctx.env}", environments: [staging, production] }
steps:
  - main: true
  - schedule: 61
  - click: Approve
    as: robin
  - open: risky
    as: kim
    plan: [*db, { id: extra, adapter: neon, op: branch, name: extra, environments: [production] }]
  - merge: true
    as: kim
  - schedule: 61
    expect: { neon: [extra, production, staging] }
  - click: Hold
    as: robin
    expect:
      whisper: [already live in production, stops only later releases, lockkeeper run undo, "!other than kim"]
      holdNotice: [robin stopped the releases after commit, already live, "!stopped commit"]
  - command: status --env production
    expect:
      { says: ["Blocked           On hold", already live, merge a revert, lockkeeper run undo, "!stopped commit"] }
  - command: hold staging --reason errors
    as: kim
    expect: { says: [already live in staging, already live in production] }
