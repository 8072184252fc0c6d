name: The approver is warned when a migration that failed in production is reverted and comes back
policy:
  version: 1
  environments:
    production:
      commands: {}
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
plan:
  - { id: migrate, adapter: command, op: run, run: ./migrate, migrations: sql }
steps:
  - jobs: [apply-failed]
  - { main: true, files: { sql/1_a.sql: a, sql/2_b.sql: half } }
  - { command: approve $digest, as: robin, expect: { status: failed } }
  - { main: true, files: { sql/2_b.sql: null } }
  - { command: approve $digest, as: robin, expect: { status: complete } }
  - { main: true, files: { sql/2_b.sql: b }, expect: { status: awaiting, check: { says: [was added again] } } }
