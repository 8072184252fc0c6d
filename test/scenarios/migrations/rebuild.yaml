name: An edited, older or removed migration rebuilds a preview once, and a new one does not
policy:
  version: 1
  events: { push: [] }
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
  - { id: seed, adapter: command, op: run, run: ./seed, once: true, depends_on: [migrate] }
steps:
  - { open: feat, files: { sql/2_a.sql: a, sql/rows.csv: a } }
  - push: true
    files: { sql/rows.csv: b }
    expect: { status: complete, writes: 0, warnings: [MIGRATIONS_CHANGED], comment: [may have run, recreate db] }
  - push: true
    files: { sql/10_b.sql: b, sql/README.md: notes, sql/2_a.sql: "a\r\n" }
    expect: { status: complete, writes: 0, ran: ["~migrate"] }
  - { push: true, files: { sql/10_b.sql: edited }, unheard: true }
  - command: plan --pr 1
    expect:
      { writes: 0, says: [sql/10_b.sql was edited, known after], lines: { db: create, migrate: pending, seed: run } }
  - push: true
    twice: true
    expect: { status: complete, ran: ["~migrate", ./seed], comment: [rebuild, was edited, loses its data] }
  - { push: true, expect: { writes: 0, ran: [] } }
  - {
      push: true,
      files: { sql/9_c.sql: c },
      expect: { status: complete, ran: ["~migrate", ./seed], comment: is older than },
    }
  - {
      push: true,
      files: { sql/9_c.sql: null },
      expect: { status: complete, ran: ["~migrate", ./seed], comment: was removed },
    }
  - jobs: [apply-failed]
  - { push: true, files: { sql/11_d.sql: broken }, expect: { status: failed } }
  - { push: true, files: { sql/11_d.sql: d }, unheard: true }
  - command: apply --pr 1 --only migrate
    except: { advice: The push was not heard so its commit has no run that a comment could retry }
    expect: { ran: [], writes: 0, lines: { migrate: { code: MIGRATIONS_CHANGED, says: To apply every line } } }
  - { command: apply --pr 1 --only seed, expect: { status: complete, ran: ["~migrate", ./seed] } }
