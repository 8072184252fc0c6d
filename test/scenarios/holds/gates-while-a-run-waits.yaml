name: A release that has only waited for a manual step meets a new freeze or rule
rules: [I7, P7]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    staging: {}
    production: &production
      after: { environment: staging, soak: 1h }
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
plan:
  - &db { id: db, adapter: neon, op: branch, name: staging, environments: [staging] }
  - &kept { id: kept, adapter: vercel, op: env, target: production, values: { KEPT: one }, environments: [production] }
  - &mode { id: mode, adapter: vercel, op: env, target: production, values: { MODE: one }, environments: [production] }
steps:
  - main: true
  - schedule: 61
  - { command: approve $digest, as: robin }
  - main: true
    plan:
      - *db
      - *kept
      - &dns {
          id: dns,
          adapter: manual,
          op: step,
          title: DNS,
          instructions: Add the record.,
          environments: [production],
        }
      - { <<: *mode, values: { MODE: two }, depends_on: [dns] }
  - schedule: 61
  - { command: approve $digest, as: robin, expect: { status: partial } }
  - { command: freeze production --until 2h --reason sale, as: robin }
  - command: confirm dns --env production --branch main
    as: robin
    expect: { status: awaiting, vercel: { MODE@production: one } }
  - minutes: 60
  - { command: unfreeze production, as: robin }
  - { command: approve $digest, as: robin, expect: { vercel: { MODE@production: two } } }
  - { command: status --env production, expect: { says: "Released at 2026-02-02 11:02" } }
  - main: true
    plan: [*db, *kept, *dns, { <<: *dns, id: mail }, { <<: *mode, values: { MODE: three }, depends_on: [mail] }]
  - schedule: 61
  - { command: approve $digest, as: robin, expect: { status: partial } }
  - policy:
      version: 1
      events: { pull_request: [] }
      environments:
        staging: {}
        production: { <<: *production, rules: [{ name: fixed, match: { line: mode }, then: deny }] }
  - command: confirm mail --env production --branch main
    as: robin
    expect: { code: RULE_DENIED, vercel: { MODE@production: two } }
