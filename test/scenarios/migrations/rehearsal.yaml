name: A migration that fails on a copy asks nobody, and a retry rehearses on a new copy before one approval
rules: [P20]
policy:
  version: 1
  environments:
    preview: { commands: {} }
    production:
      commands: { rehearse: true }
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
      slack: { channel: C0RELEASES }
secrets:
  URL: postgresql://neondb_owner:npg_m41nBr4nchP4ssw0@ep-still-lake-e5f6g7h8.eu-central-1.aws.neon.tech/neondb?sslmode=require
  SECRET_KEY: canary-of-the-framework
plan:
  - id: migrate
    adapter: command
    op: run
    environments: [production]
    run: ./migrate
    env: { DATABASE_URL: { secret: env://URL }, SECRET_KEY: { secret: env://SECRET_KEY } }
    migrations: sql
steps:
  - jobs: [apply-failed]
  - main: true
    files: { sql/1_a.sql: a }
    expect:
      status: failed
      questions: 0
      problem:
        code: REHEARSAL_FAILED
        says: [on a copy, production is unchanged, The job says apply-failed]
        hint: [env.SECRET_KEY]
      check: failure
      card: [on a copy, "!Approve"]
      writes: &copied [POST /**/branches, POST /**/reset_password, DELETE /**/branches/*]
      neon: []
      ledger: {}
  - { command: run output $run migrate, as: robin, expect: { exit: 0, says: [Rehearsal on a copy, the last line] } }
  - jobs: [timed-out]
  - { command: run retry $run, as: kim, expect: { exit: 1, problem: REHEARSAL_FAILED, writes: *copied } }
  - migrates: [{ drops: [users.legacy] }]
  - main: true
    twice: true
    files: { sql/1_a.sql: corrected }
    expect:
      status: awaiting
      warnings: []
      card: [users.legacy, "about 50,000 rows", "!Not rehearsed"]
      ran: ["~SECRET_KEY=withheld"]
      writes: *copied
      neon: []
      ledger: {}
  - {
      command: approve $digest,
      as: robin,
      expect: { status: complete, questions: 1, requests: 0, ran: ["~@ep-still-lake-e5f6g7h8"] },
    }
  - { main: true, files: { app.js: code }, expect: { status: complete, requests: 0, ran: [] } }
  - { open: feat, files: { sql/2_b.sql: b }, expect: { requests: 0, ran: [] } }
  - jobs: [apply-failed]
  - { main: true, files: { sql/2_b.sql: b }, expect: { problem: REHEARSAL_FAILED } }
  - command: run hotfix $run --reason urgent
    as: robin
    expect: { status: awaiting, requests: 0, ran: [], card: [Not rehearsed, may skip the rehearsal] }
  - { command: approve $digest, as: robin, expect: { status: complete, says: "skipped the rehearsal: urgent" } }
