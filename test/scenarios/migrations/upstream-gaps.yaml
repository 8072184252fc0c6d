name: A migration that staging skipped, could not read or ran with another text is not rehearsed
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
  - migrates: [{ skipped: [sql/2_b.sql] }]
  - { main: true, files: { sql/2_b.sql: b } }
  - command: apply --env production --branch main
    expect:
      lines:
        {
          migrate:
            { report: { forecast: { unrehearsed: { paths: [sql/2_b.sql], why: ~is known to have completed } } } },
        }
  - migrates: [{ adds: [users.b] }]
  - { main: true, files: { app/index.js: fixed } }
  - command: apply --env production --branch main
    expect:
      { lines: { migrate: { report: { forecast: { unrehearsed: null, evidence: [{ migrations: { total: 1 } }] } } } } }
  - migrates: [{ listed: [sql/1_a.sql, sql/2_b.sql] }]
  - { main: true, files: { sql/2_b.sql: edited }, expect: { status: failed } }
  - command: apply --env staging --branch main --recreate migrate-staging
  - command: apply --env production --branch main
    expect:
      lines:
        migrate:
          report:
            {
              forecast:
                { evidence: [], unrehearsed: { paths: [sql/2_b.sql], why: the text was edited after staging ran it } },
            }
  - { command: approve $digest, as: alex, expect: { status: complete } }
  - migrates: [{ unread: the server refused the connection }]
  - { main: true, files: { sql/3_c.sql: c } }
  - command: apply --env production --branch main
    expect:
      lines:
        { migrate: { report: { forecast: { unrehearsed: { paths: [sql/3_c.sql], why: ~refused the connection } } } } }
  - { command: approve $digest, as: alex, expect: { status: complete } }
  # Somebody has run it in staging by hand.
  - migrates: [{ listed: [sql/4_d.sql] }]
  - { main: true, files: { sql/4_d.sql: d } }
  - command: apply --env production --branch main
    expect: { lines: { migrate: { report: { forecast: { evidence: [], unrehearsed: { paths: [sql/4_d.sql] } } } } } }
  - { command: approve $digest, as: alex, expect: { status: complete } }
  # Where the tool’s table is unknown, a success counts, with a warning.
  - migrates: [{ adds: [users.e], noTable: true }]
  - { main: true, files: { sql/5_e.sql: e } }
  - command: apply --env production --branch main
    expect:
      lines:
        {
          migrate: { report: { forecast: { unrehearsed: null, evidence: [{ warnings: [~may have skipped files] }] } } },
        }
