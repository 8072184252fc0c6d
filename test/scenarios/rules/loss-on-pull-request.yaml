name: A pull request’s approval counts for a release without a loss, and not for one whose loss it could not show
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    staging: { commands: {} }
    production: &production
      commands: {}
      after: { environment: staging }
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
      approve_on_pull_request: true
      read_credentials: { NEON_API_KEY: READ_KEY }
      plan_on_pull_request: true
      rules: [{ name: losses, match: { schema: loss }, then: review }]
secrets: { READ_KEY: canary-read-only-key-0001 }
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
  - migrates: [{ adds: [users.legacy] }]
  - { main: true, files: { sql/1_a.sql: a } }
  - { command: approve $digest, as: alex, expect: { status: complete } }
  - open: bio
    files: { sql/2_bio.sql: bio }
    expect:
      lines: { migrate: { report: { forecast: { unrehearsed: { paths: [sql/2_bio.sql], comesLater: true } } } } }
      report: { ruling: { reviews: [], effects: [{ reason: '~the release decides rule "losses"' }] } }
  - { comment: /lockkeeper approve $digest, as: robin }
  - migrates: [{ adds: [users.bio] }]
  - { merge: squash, expect: { environment: production, status: complete } }
  - { open: drop, files: { sql/3_drop.sql: drop } }
  - { comment: /lockkeeper approve $digest, as: robin }
  - migrates: [{ drops: [users.legacy] }]
  - merge: squash
    expect: { environment: production, status: awaiting, check: { says: has other losses } }
  - { command: approve $digest, as: robin, expect: { status: complete } }
