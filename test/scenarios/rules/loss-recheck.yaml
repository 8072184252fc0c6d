name: The recheck keeps an approval if only an estimate has changed, and asks again about a new loss
policy:
  version: 1
  events: { pull_request: [], push: [staging] }
  environments:
    staging: { commands: {} }
    production: &production
      commands: {}
      after: { environment: staging }
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
      recheck: true
      rules: [{ name: losses, match: { schema: loss }, then: review }]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
  - id: migrate
    adapter: command
    op: run
    run: ./migrate
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    migrations: sql
    environments: [staging, production]
steps:
  - migrates: [{ drops: [users.legacy] }]
  - { main: true, files: { sql/1_a.sql: a } }
  - { command: apply --env production --branch main, expect: { status: awaiting } }
  - migrates: [{ drops: [users.legacy], rows: 7 }]
  - { command: apply --env staging --branch main --recreate db, expect: { ran: ["~migrate"] } }
  - { command: approve $digest, as: alex, expect: { status: complete, questions: 1 } }
  - migrates: [{ adds: [users.bio] }]
  - { main: true, files: { sql/2_b.sql: b } }
  - { command: apply --env production --branch main, expect: { status: awaiting } }
  - migrates: [{ drops: [users.city], listed: [sql/1_a.sql] }]
  - { command: apply --env staging --branch main --recreate db, expect: { ran: ["~migrate"] } }
  - { command: approve $digest, as: alex, expect: { status: awaiting, questions: 2, ran: [] } }
  - { command: approve $digest, as: alex, expect: { status: complete } }
