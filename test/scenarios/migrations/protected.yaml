name: Production is never rebuilt, its approver is warned despite an allow rule, and a rollback keeps the history
policy:
  version: 1
  environments:
    preview: { commands: {} }
    production:
      commands: {}
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
      slack: { channel: C0RELEASES }
      rules: [{ name: all, match: { line: migrate }, then: allow, including: [code] }]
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
  - { main: true, files: { sql/2_b.sql: b }, expect: { status: complete, writes: 0, ran: ["~migrate"] } }
  - main: true
    files: { sql/2_b.sql: edited }
    expect: { status: awaiting, card: was edited, check: { says: [was edited, no rule can allow] } }
  - { command: show $digest, expect: { says: was edited } }
  - {
      command: approve $digest,
      as: robin,
      expect: { status: complete, writes: 0, ran: ["~migrate"], warnings: [MIGRATIONS_CHANGED] },
    }
  - { main: true, files: { sql/2_b.sql: null }, expect: { status: awaiting, card: was removed } }
  - { command: approve $digest, as: robin }
  - { main: true, files: { sql/3_c.sql: c }, expect: { status: complete, warnings: [] } }
  - { main: true, files: { sql/2_b.sql: corrected }, expect: { status: awaiting, card: was added again } }
  - { command: approve $digest, as: robin }
  - {
      command: rollback --env production --to $commit1 --include migrate,
      expect: { status: awaiting, card: stay applied },
    }
  - { command: approve $digest, as: robin, expect: { status: complete, writes: 0, ran: ["~migrate"] } }
  - { main: true, files: { sql/2_b.sql: again }, expect: { status: awaiting, card: was edited } }
  - { command: approve $digest, as: robin }
  - { main: true, files: { sql/3_c.sql: null }, expect: { status: awaiting, card: was removed } }
  - { command: approve $digest, as: robin }
  - { main: true, files: { sql/3_d.sql: d }, expect: { status: awaiting, card: sql/3_c.sql ran with that version } }
  - { command: approve $digest, as: robin }
  - { main: true, files: { sql/4_e.sql: e }, expect: { status: complete, warnings: [] } }
