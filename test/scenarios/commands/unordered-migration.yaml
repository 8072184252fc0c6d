name: The request warns of code that does not wait for its migration, and the edit keeps the code back when that fails
policy:
  version: 1
  environments:
    production:
      commands: {}
      approvers:
        - { github: robin, slack: U0000ROBIN, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: kim, slack: U0000KIM, aws: "arn:aws:iam::111122223333:user/kim" }
      slack: { channel: C0RELEASES }
plan:
  - { id: deploy, adapter: command, op: run, run: ./deploy, releases_code: true }
  - &migrate { id: migrate, adapter: command, op: run, environments: [production], run: ./migrate, migrations: db }
steps:
  - main: true
    files: { db/001.sql: one }
    expect:
      status: awaiting
      warnings: [{ code: MIGRATION_UNORDERED, says: 'set `depends_on: ["migrate?"]`' }]
      card: 'depends_on: ["migrate?"]'
      check: { says: 'depends_on: ["migrate?"]' }
  - command: show $digest
    expect: { exit: 0, says: "!MIGRATION_UNORDERED" }
  - main: true
    plan:
      - { id: deploy, adapter: command, op: run, run: ./deploy, releases_code: true, depends_on: ["migrate?"] }
      - *migrate
    expect: { status: awaiting, warnings: [] }
  - jobs: [apply-failed]
  - click: Approve
    as: robin
    expect: { status: failed, lines: { migrate: failed, deploy: skipped } }
