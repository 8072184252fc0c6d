name: A checkbox approves an edited migration only after its row has shown the warning
policy:
  version: 1
  dashboard: { enabled: true }
  environments:
    preview: { commands: {} }
    production:
      commands: {}
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
plan:
  - { id: db, adapter: neon, op: branch }
  - id: migrate
    adapter: command
    op: run
    run: ./migrate
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    migrations: sql
steps:
  - { main: true, files: { sql/1_a.sql: a } }
  - { command: approve $digest, as: robin }
  - { main: true, files: { sql/1_a.sql: b }, expect: { status: awaiting, dashboard: was edited } }
  - { checkbox: rescan, as: robin, expect: { dashboard: was edited } }
  - { checkbox: apply, as: robin, expect: { status: complete, ran: ["~migrate"] } }
  - { main: true, unheard: true, files: { sql/1_a.sql: null, sql/2_b.sql: b } }
  - { checkbox: rescan, as: robin, expect: { rows: { production: pending } } }
  - dashboardTab: open
  - { checkbox: apply, as: robin, expect: { ran: [], dashboard: was removed, dashboardReplies: did not show } }
  - { dashboardTab: apply, as: kim, expect: { ran: [], dashboardReplies: outdated page } }
  - { checkbox: apply, as: robin, expect: { status: complete, ran: ["~migrate"] } }
  - { main: true, unheard: true, files: { sql/2_b.sql: c } }
  - { checkbox: rescan, as: robin }
  - dashboardTab: open
  - { command: apply --env production, as: kim, expect: { status: awaiting, dashboard: was edited } }
  - { dashboardTab: apply, as: robin, expect: { ran: [], dashboardReplies: has changed since } }
  - { checkbox: apply, as: robin, expect: { status: complete, ran: ["~migrate"] } }
