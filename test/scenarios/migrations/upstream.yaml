name: Production’s request shows every staging run of its pending migrations, and no later run hides a drop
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
  - migrates: [{ drops: [users.legacy] }, {}, { adds: [users.bio] }]
  - { main: true, files: { sql/2_drop.sql: drop } }
  - { main: true, files: { app/index.js: two } }
  - { main: true, files: { sql/3_bio.sql: bio } }
  - command: apply --env production --branch main
    expect:
      status: awaiting
      environment: production
      lines:
        migrate:
          report:
            forecast:
              unrehearsed: null
              evidence:
                - &drop
                  source: { is: upstream, environment: staging }
                  at: "*"
                  others: null
                  migrations: { paths: [sql/2_drop.sql], total: 1 }
                  difference: { changes: [{ is: dropped, name: users.legacy, rows: 50000 }] }
                - &bio { migrations: { paths: [sql/3_bio.sql] }, difference: { changes: [{ name: users.bio }] } }
  # A new staging database runs all files at once, so the column is in neither of its snapshots.
  - migrates: [{ adds: [users.bio] }]
  - command: apply --env staging --branch main --recreate db
  - command: plan --env production --branch main
    expect: { lines: { migrate: { report: { forecast: { unrehearsed: null, evidence: [*drop, *bio] } } } } }
  # Evidence without a loss waives no approval.
  - { command: apply --env production --branch main, expect: { status: awaiting } }
  - { command: approve $digest, as: alex, expect: { status: complete } }
  - migrates: [{ adds: [users.city] }]
  - { main: true, files: { sql/4_city.sql: city } }
  - command: apply --env production --branch main
    expect:
      status: awaiting
      lines:
        {
          migrate:
            { report: { forecast: { unrehearsed: null, evidence: [{ migrations: { paths: [sql/4_city.sql] } }] } } },
        }
