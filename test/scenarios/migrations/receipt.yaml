name: A receipt keeps what the approver was shown and what happened, through a second request and a wait
policy:
  version: 1
  environments:
    production:
      commands: {}
      stacks: {}
      allow_self: true
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
plan:
  - { id: db, adapter: neon, op: branch }
  - id: migrate
    adapter: command
    op: run
    run: ./migrate
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    migrations: sql
  - {
      id: net,
      adapter: terraform,
      op: root,
      path: infra/net,
      variables: { a: "1" },
      outputs: [a],
      depends_on: [migrate],
    }
  - { id: app, adapter: terraform, op: root, path: infra/app, variables: { a: { from: net.a } } }
  - { id: dns, adapter: manual, op: step, title: Move the name, instructions: By hand., depends_on: [app] }
steps:
  - main: true
    files: { sql/1_a.sql: a }
    expect: { status: awaiting, check: { says: ["Not rehearsed: [`sql/1_a.sql`](", /blob/] } }
  - { command: show $digest, expect: { says: ["Not rehearsed: `sql/1_a.sql`.", new file sql/1_a.sql, "!all files"] } }
  - migrates: [{ drops: [users.legacy] }]
  - { command: approve $digest, as: robin, expect: { status: awaiting, questions: 2 } }
  - { command: approve $digest, as: robin, expect: { status: partial, says: &legacy "dropped `users.legacy`" } }
  - command: confirm dns --env production
    as: robin
    expect:
      status: complete
      ran: []
      says: *legacy
      lines: { migrate: { report: { earlierSchemas: null, forecast: { unrehearsed: { paths: [sql/1_a.sql] } } } } }
  - { command: run receipt $run, expect: { says: [*legacy, The plan expected, Not rehearsed] } }
  - {
      main: true,
      files: { app/index.js: two },
      expect: { lines: { migrate: { report: { earlierSchemas: null, schema: null } } } },
    }
