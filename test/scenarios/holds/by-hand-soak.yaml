name: An approver who has only Slack stops a soaking commit that a rule would release, and lets it go again
rules: [P7, P14]
policy:
  version: 1
  events: { pull_request: [] }
  dashboard: { enabled: true }
  environments:
    staging: {}
    production:
      after: { environment: staging, soak: 1h }
      slack: { channel: C0RELEASES }
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim", slack: U00000KIM }
        - { github: robin, slack: U0000ROBIN }
      rules: [{ name: databases, match: { op: neon.branch, address: "*extra*" }, then: allow }]
plan:
  - &db { id: db, adapter: neon, op: branch, name: "${ctx.env}", environments: [staging, production] }
steps:
  - main: true
  - schedule: 61
  - click: Approve
    as: robin
    expect: { status: complete }
  - open: risky
    as: kim
    plan: [*db, { id: extra, adapter: neon, op: branch, name: extra, environments: [production] }]
  - merge: true
    as: kim
    expect: { holdNotice: [is soaking in staging, Hold] }
  - command: cancel $run
    as: kim
    expect: { code: RUN_OVER, says: [lockkeeper env hold production --reason] }
  - click: Hold
    as: robin
    expect:
      whisper: [production is held, "!already live"]
      holdNotice: [robin stopped commit, Lift hold]
      summaries: { lockkeeper / production: [["!is held"], [Not promoted yet, production is held]] }
  - command: plan --env production
    as: kim
    expect: { codes: [ENV_HELD], says: [ENV_HELD, robin stopped commit] }
  - command: status --env production
    expect: { says: [Blocked, robin stopped commit, 1 approver other than kim, lockkeeper env unhold production] }
  - schedule: 61
    expect:
      status: awaiting
      writes: 0
      card: [production is held]
      dashboard: [Blocked, robin stopped commit, lockkeeper env unhold production]
  - click: Lift hold
    as: kim
    expect: { writes: 0, whisper: [may not lift it] }
  - click: Lift hold
    as: robin
    expect:
      status: complete
      whisper: [Lifted by robin, "will now be released, allowed by rule"]
      neon: [extra, production, staging]
      dashboard: ["!Blocked"]
