name: A preview's command is refused production's connection string, in the plan and before it starts
policy:
  version: 1
  environments:
    preview: { commands: {} }
    production:
      commands: {}
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan:
  - &db { id: db, adapter: neon, op: branch, name: main }
  - &migrate { id: migrate, adapter: command, op: run, run: [migrate], env: { URL: { from: db.connection_string } } }
steps:
  - open: feat
    expect:
      status: failed
      lines: { migrate: { status: blocked, code: PRODUCTION_OUTPUT, says: [root branch, "parent: main"] } }
      comment: PRODUCTION_OUTPUT
      ran: []
  - command: plan
    expect: { exit: 1, lines: { migrate: { status: blocked, code: PRODUCTION_OUTPUT } } }
  - push: true
    plan:
      - *db
      - {
          id: migrate,
          adapter: command,
          op: run,
          setup: [install],
          run: [migrate],
          setup_env: { A: "x${lines.db.connection_string}" },
        }
    expect: { lines: { migrate: { code: PRODUCTION_OUTPUT } }, ran: [] }
  - command: apply --env production
  - command: approve $digest
    as: robin
    expect: { status: complete, lines: { migrate: applied } }
  - push: true
    plan:
      - { id: db, adapter: neon, op: branch, name: feat }
      - *migrate
    expect: { status: complete, lines: { migrate: applied } }
  - edit: [{ neon.protect: { branch: feat } }]
  - push: true
    expect: { lines: { db: unchanged, migrate: { code: PRODUCTION_OUTPUT, says: feat is protected } }, ran: [] }
