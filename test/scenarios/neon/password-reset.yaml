name: A new branch gets its own password before a variable gets the connection string, also after the role changes
rules: [I1]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: env, adapter: vercel, op: env, values: { DATABASE_URL: { from: db.pooled_connection_string } } }
settings: { vercel: { builds: never } }
world: [{ neon.database: { branch: main, name: shop, owner: app } }]
steps:
  - open: feat
    expect:
      status: complete
      warnings: []
      writes: [POST /**/branches, POST /**/neondb_owner/reset_password, POST /**/env]
  - push: true
    unheard: true
    plan:
      - { id: db, adapter: neon, op: branch, name: feat, database: shop }
      - { id: env, adapter: vercel, op: env, values: { DATABASE_URL: { from: db.pooled_connection_string } } }
  - command: plan
    expect: { lines: { db: { status: update, changes: password }, env: pending } }
  - command: apply
    expect: { status: complete, warnings: [], writes: [POST /**/app/reset_password, PATCH /**/env/*] }
