name: A rebuild waits while accepted drift would keep the address of the deleted database
policy:
  version: 1
  events: { push: [] }
  environments:
    preview: { commands: {} }
    production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] }
plan:
  - { id: db, adapter: neon, op: branch }
  - {
      id: migrate,
      adapter: command,
      op: run,
      run: ./migrate,
      migrations: sql,
      env: { URL: { from: db.connection_string } },
    }
  - {
      id: env,
      adapter: vercel,
      op: env,
      branch: feat,
      depends_on: [migrate],
      values: { MODE: ours, HOST: { from: db.host } },
    }
  - { id: banner, adapter: vercel, op: env, branch: feat, depends_on: [migrate], values: { BANNER: ours } }
steps:
  - { open: feat, files: { sql/1_a.sql: a } }
  - edit: [{ vercel.set: { key: BANNER, branch: feat, value: by-hand } }]
  - command: accept banner --until 5d --reason why
    expect: { exit: 0 }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - command: accept env --until 5d --reason why
    expect: { exit: 0 }
  - push: true
    files: { sql/1_a.sql: edited }
    expect:
      { ran: [], writes: 0, lines: { migrate: { code: MIGRATIONS_CHANGED, says: [lockkeeper drift reconcile env] } } }
  - command: reconcile env
    expect: { status: complete, lines: { db: { notes: { rebuild: "~was edited" } }, env: { status: applied } } }
