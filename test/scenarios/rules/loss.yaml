name: A rule denies a loss and what was not rehearsed, and evidence without one waives no approval
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    staging: { commands: {} }
    production: &production
      commands: {}
      after: { environment: staging }
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
      rules: [{ name: keep data, match: { schema: loss }, then: deny }]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
  - id: migrate
    adapter: command
    op: run
    run: ./migrate
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    migrations: sql
    when_changed: [app]
    environments: [staging, production]
steps:
  - migrates: [{ adds: [users.legacy] }]
  - { main: true, files: { sql/1_a.sql: a, app/index.js: one }, expect: { status: awaiting, ran: ["~migrate"] } }
  - { command: approve $digest, as: alex, expect: { status: complete } }
  - { main: true, files: { app/index.js: two }, expect: { status: awaiting } }
  - { command: approve $digest, as: alex, expect: { status: complete } }
  - migrates: [{ unread: the server refused the connection }]
  - main: true
    files: { sql/2_b.sql: b }
    expect:
      status: failed
      problem:
        code: RULE_DENIED
        says: sql/2_b.sql was not rehearsed, because the schema of staging was not read
        hint: [commands.rehearse, "!If the loss is intended"]
  - migrates: [{ drops: [users.legacy] }]
  - main: true
    files: { sql/3_drop.sql: drop }
    expect:
      status: failed
      problem:
        code: RULE_DENIED
        says:
          [
            'Rule "keep data" denies line migrate: drops `users.legacy`, about 50,000 rows in `staging`; sql/2_b.sql was not',
          ]
        hint: ["change the rule to `then: review`"]
  - { main: true, files: { app/index.js: three }, expect: { status: failed, problem: RULE_DENIED } }
  - policy:
      version: 1
      events: { pull_request: [] }
      environments:
        staging: { commands: {} }
        production:
          <<: *production
          rules:
            - { name: keep data, match: { schema: loss }, then: review, approvers: [{ github: robin }] }
            - { name: others, match: { schema: loss, line: db }, then: deny }
  - main: true
    expect:
      status: awaiting
      report:
        ruling:
          effects: [{ verdict: review, reason: '~review required by rule "keep data": drops `users.legacy`' }]
  - { command: approve $digest, as: alex, expect: { ran: [] } }
  - { command: approve $digest, as: robin, expect: { status: complete, ran: ["~migrate"] } }
