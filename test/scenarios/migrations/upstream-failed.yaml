name: What a failed staging run dropped stays on the request, and a hotfix is not rehearsed
policy:
  version: 1
  events: { pull_request: [], push: [staging] }
  environments:
    staging: { commands: {} }
    production:
      commands: {}
      after: { environment: staging }
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
  - &migrate
    id: migrate
    environments: [production]
    adapter: command
    op: run
    run: ./migrate
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    migrations: sql
    when_changed: [app]
  - { <<: *migrate, id: migrate-staging, environments: [staging] }
steps:
  - migrates: [{ adds: [users.legacy] }, { adds: [users.legacy] }]
  - { main: true, files: { sql/1_a.sql: a, app/index.js: one } }
  - command: apply --env production --branch main
  - { command: approve $digest, as: alex, expect: { status: complete } }
  - jobs: [{ recorded: [sql/2_drop.sql], notRun: [sql/3_c.sql] }]
  - migrates: [{ drops: [users.legacy] }, { adds: [users.c], listed: [sql/1_a.sql, sql/2_drop.sql] }]
  - { main: true, files: { sql/2_drop.sql: drop, sql/3_c.sql: wrong }, expect: { status: failed } }
  - { main: true, files: { sql/3_c.sql: right } }
  - command: apply --env production --branch main
    expect:
      status: awaiting
      lines:
        migrate:
          report:
            forecast:
              unrehearsed: null
              evidence:
                - { failed: true, migrations: { paths: [sql/2_drop.sql] }, difference: { changes: [{ is: dropped }] } }
                - { failed: null, migrations: { paths: [sql/3_c.sql] } }
  - { command: approve $digest, as: alex, expect: { status: complete } }
  - jobs: [init-failed]
  - { main: true, files: { sql/4_fix.sql: fix }, expect: { status: failed } }
  - command: plan --env production --branch main
    expect: { lines: { migrate: { report: { forecast: { unrehearsed: { total: 1, comesLater: true } } } } } }
  - { command: apply --env production --branch main, expect: { problem: PROMOTION_PENDING } }
  - command: hotfix $run --reason outage
    as: robin
    expect:
      status: awaiting
      lines:
        migrate:
          report:
            forecast:
              { evidence: [], unrehearsed: { paths: [sql/4_fix.sql], why: ~staging has no record, comesLater: null } }
