name: A changed reset_on resets the branch once, and the variable never gets the password that the reset brought back
rules: [I1, I2, I3]
secrets: { PARENT_PASSWORD: npg_m41nBr4nchP4ssw0 }
plan:
  - { id: db, adapter: neon, op: branch, name: feat, reset_on: "${ctx.git.sha}" }
  - { id: env, adapter: vercel, op: env, values: { DATABASE_URL: { from: db.connection_string } } }
settings: { vercel: { builds: never } }
steps:
  - open: feat
    expect: { status: complete, writes: [POST /**/branches, POST /**/reset_password, POST /**/env] }
  - push: true
    unheard: true
  - command: plan
    expect: { lines: { db: { status: update, changes: reset_on }, env: pending }, says: reset from its parent }
  - command: apply
    expect:
      &once { status: complete, warnings: [], writes: [POST /**/restore, POST /**/reset_password, PATCH /**/env/*] }
  - command: apply
    expect: { status: complete, writes: [] }
  - push: true
    chaos: [{ provider: neon, on: POST /**/restore, drop: true }]
    expect: *once
  - push: true
    twice: true
    expect: *once
  # The request never arrives, after someone's own reset in the console.
  - edit: [{ neon.reset: { branch: feat } }]
  - minutes: 5
  - push: true
    chaos: [{ provider: neon, on: POST /**/restore, reset: true }]
    expect: { writes: [POST /**/restore, POST /**/restore, POST /**/reset_password, PATCH /**/env/*] }
  - close: true
    expect: { status: complete, writes: [DELETE /**/env/*, DELETE /**/branches/*] }
