name: A request lists the pending migrations, and a commit without any lists none
policy: &policy
  version: 1
  environments:
    production:
      commands: {}
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
plan:
  - { id: db, adapter: neon, op: branch }
  - id: migrate
    adapter: command
    op: run
    run: ./migrate
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    migrations: sql
    when_changed: [app]
steps:
  - main: true
    files: { sql/1_a.sql: a, sql/2_b.sql: b, app/index.js: one }
    expect:
      status: awaiting
      lines:
        migrate:
          { report: { forecast: { evidence: [], unrehearsed: { paths: [sql/1_a.sql, sql/2_b.sql], total: 2 } } } }
  - { command: approve $digest, as: robin, expect: { status: complete } }
  - main: true
    files: { app/index.js: two }
    expect: { status: awaiting, lines: { migrate: { status: run, report: { forecast: null } } } }
  - main: true
    files: { sql/2_b.sql: edited, sql/3_c.sql: c }
    expect: { lines: { migrate: { report: { forecast: { unrehearsed: { paths: [sql/2_b.sql, sql/3_c.sql] } } } } } }
  - command: plan --env production
    expect: { lines: { migrate: { report: { forecast: { unrehearsed: { total: 2, comesLater: null } } } } } }
  - command: plan --env production --recreate db
    expect: { lines: { migrate: { report: { forecast: { unrehearsed: { total: 3 } } } } } }
  - policy:
      <<: *policy
      environments:
        production:
          commands: { rehearse: true }
          approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
    unheard: true
  - command: plan --env production
    expect: { ran: [], lines: { migrate: { report: { forecast: { unrehearsed: { total: 2, comesLater: true } } } } } }
