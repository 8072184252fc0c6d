name: Rules, scans and rollbacks see SQL outside the migrations
policy:
  version: 1
  dashboard: { enabled: true }
  environments:
    production:
      commands: {}
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
      rules: [{ name: all, match: { line: migrate }, then: allow, including: [code] }]
plan:
  - { id: migrate, adapter: command, op: run, run: ./migrate, migrations: db/schema }
steps:
  - { main: true, files: { db/schema/1_a.sql: a, db/view.sql: CREATE VIEW totals AS 1 } }
  - { command: approve $digest, as: robin }
  - main: true
    files: { db/view.sql: CREATE VIEW totals AS 2 }
    expect: { status: awaiting, check: { says: [db/view.sql, has a warning about its migrations] } }
  - { checkbox: rescan, as: robin, expect: { rows: { production: "pending, asking" } } }
  # A new migration does not end the warning.
  - { main: true, files: { db/schema/2_b.sql: b }, expect: { status: awaiting, check: { says: [db/view.sql] } } }
  - { command: approve $digest, as: robin, expect: { status: complete } }
  - { main: true, files: { db/schema/3_c.sql: c }, expect: { status: complete, warnings: [] } }
  - { main: true, files: { db/view.sql: CREATE VIEW totals AS 4 } }
  - { command: approve $digest, as: robin, expect: { status: complete } }
  - { command: rollback --env production --to $commit4 --include migrate, expect: { lines: { migrate: run } } }
