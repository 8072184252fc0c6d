name: If no rehearsal is possible, the request is made and says why
rules: [P20]
policy:
  version: 1
  environments:
    production:
      commands: { rehearse: true }
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      slack: { channel: C0RELEASES }
secrets:
  URL: postgresql://neondb_owner:npg_m41nBr4nchP4ssw0@ep-still-lake-e5f6g7h8.eu-central-1.aws.neon.tech/neondb
  OTHER: postgresql://app:canary-of-another-server@db.example/shop
plan:
  - &migrate
    id: migrate
    adapter: command
    op: run
    run: ./migrate
    env: { DATABASE_URL: { secret: env://URL } }
    migrations: sql
steps:
  - main: true
    files: { sql/1_a.sql: a }
    chaos: [{ provider: neon, on: GET /**, fail: { status: 503 }, times: 50 }]
    expect: { status: awaiting, warnings: [NOT_REHEARSED], card: the provider made no copy, ran: [], writes: 0 }
  - jobs: [init-failed]
  - { main: true, expect: { status: awaiting, card: did not start on the copy, neon: [] } }
  - jobs: [dies]
  - { main: true, expect: { status: awaiting, card: was interrupted, neon: [] } }
  - migrates: [{ unread: the server refused the connection }]
  - { main: true, expect: { status: awaiting, card: ["changes are unknown: the server refused"], neon: [] } }
  - jobs: [apply-failed]
  - migrates: [{ unread: the server refused the connection }]
  - { main: true, expect: { status: awaiting, card: ["failed on the copy, which the job could not read"], neon: [] } }
  - migrates: [{ skipped: [sql/2_b.sql], listed: [sql/1_a.sql], adds: [users.bio] }]
  - main: true
    files: { sql/2_b.sql: b, sql/3_c.sql: c }
    expect:
      lines:
        migrate:
          report:
            forecast:
              evidence: [{ migrations: { paths: [sql/3_c.sql], total: 1 }, warnings: ["~sql/1_a.sql"] }]
              unrehearsed: { paths: [sql/2_b.sql], total: 1 }
  - main: true
    plan: [{ <<: *migrate, env: { DATABASE_URL: { secret: env://URL }, REPORTS_URL: { secret: env://OTHER } } }]
    expect: { status: awaiting, card: REPORTS_URL is in no project, ran: [], writes: 0 }
  - minutes: 1
  - main: true
    plan:
      [{ id: db, adapter: neon, op: branch, name: new }, { <<: *migrate, env: { URL: { from: db.connection_string } } }]
    expect: { status: awaiting, card: known only after the approval, ran: [], writes: 0 }
  - minutes: 1
  - migrates: [{ adds: [users.bio] }]
  - main: true
    plan: [*migrate, { <<: *migrate, id: second, run: ./second, migrations: more, depends_on: [migrate] }]
    files: { more/1_x.sql: x }
    expect: { status: awaiting, card: would lack the pending migrations of line migrate, ran: ["~./migrate"] }
  - main: true
    plan: { version: 1, changes: [*migrate] }
    expect: { status: awaiting, card: the plan names no project, requests: 0 }
  - minutes: 1
  - secrets: { NEON_API_KEY: null }
  - { main: true, plan: [*migrate], expect: { status: awaiting, card: key is missing, requests: 0 } }
  - { command: approve $digest, as: robin, expect: { status: complete, ran: ["~./migrate"] } }
