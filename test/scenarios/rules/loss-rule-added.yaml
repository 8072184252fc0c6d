name: A new rule on losses judges a waiting plan by its stored forecast, and a plan before staging is not denied
policy:
  version: 1
  events: { pull_request: [], push: [staging] }
  environments:
    staging: { commands: {} }
    production: &production
      commands: {}
      after: { environment: staging }
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
  - id: migrate
    adapter: command
    op: run
    run: ./migrate
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    migrations: sql
    environments: [staging, production]
steps:
  - migrates: [{ adds: [users.legacy] }]
  - { main: true, files: { sql/1_a.sql: a } }
  - { command: apply --env production --branch main, expect: { status: awaiting } }
  - policy: &ruled
      version: 1
      events: { pull_request: [], push: [staging] }
      environments:
        staging: { commands: {} }
        production: { <<: *production, rules: [{ name: keep data, match: { schema: loss }, then: deny }] }
    unheard: true
  - { command: approve $digest, as: alex, expect: { status: complete } }
  - { main: true, unheard: true, files: { sql/2_drop.sql: drop } }
  - command: plan --env production --branch main
    expect:
      status: complete
      problem: null
      says: the release decides rule "keep data", because its migrations have yet to be rehearsed
  - policy: { <<: *ruled, environments: { staging: { commands: {} }, production: *production } }
    unheard: true
  - migrates: [{ drops: [users.legacy] }]
  - main: true
  - { command: apply --env production --branch main, expect: { status: awaiting } }
  - { policy: *ruled, unheard: true }
  - command: approve $digest
    as: alex
    expect: { status: failed, ran: [], problem: { code: RULE_DENIED, says: users.legacy } }
