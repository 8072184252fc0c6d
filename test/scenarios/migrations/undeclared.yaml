name: Narrowing or removing `migrations` does not hide an edit from the approver
policy:
  version: 1
  environments:
    production:
      commands: {}
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
plan:
  - { id: migrate, adapter: command, op: run, run: ./migrate, migrations: [shop, blog] }
steps:
  - { main: true, files: { shop/1_a.sql: a, blog/1_b.sql: b } }
  - { command: approve $digest, as: robin }
  - main: true
    plan: [{ id: migrate, adapter: command, op: run, run: ./migrate, migrations: shop }]
    files: { blog/1_b.sql: edited }
    expect: { status: awaiting, warnings: [MIGRATIONS_CHANGED] }
  - { command: reject $digest, as: robin }
  - main: true
    plan: [{ id: migrate, adapter: command, op: run, run: ./migrate }]
    files: { blog/1_b.sql: b, blog/2_c.sql: c }
    expect: { status: awaiting, warnings: [] }
  - { command: reject $digest, as: robin }
  - { main: true, files: { blog/1_b.sql: edited }, expect: { status: awaiting, warnings: [MIGRATIONS_CHANGED] } }
  - { command: show $digest, expect: { says: blog/1_b.sql was edited } }
  - { command: approve $digest, as: robin, expect: { status: complete, ran: [./migrate] } }
  - { main: true, expect: { status: awaiting, warnings: [] } }
