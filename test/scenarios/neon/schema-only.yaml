name: A schema-only branch gets its own password and is deleted, although Neon lists it as a root branch
rules: [I1, I2, I3]
secrets: { PARENT_PASSWORD: npg_m41nBr4nchP4ssw0 }
plan:
  - { id: db, adapter: neon, op: branch, name: feat, schema_only: true }
  - { id: env, adapter: vercel, op: env, values: { DATABASE_URL: { from: db.connection_string } } }
settings: { vercel: { builds: never } }
steps:
  - open: feat
    chaos: [{ provider: neon, on: POST /projects/*/branches, drop: true }]
    expect: { status: failed, writes: [POST /**/branches, DELETE /**/branches/*] }
  - push: true
    fault: { of: provider.fetch, line: db, after: 2, is: after }
    expect: { status: complete, warnings: [], writes: [POST /**/branches, POST /**/reset_password, POST /**/env] }
  - push: true
    expect: { status: complete, warnings: [], writes: [] }
  - push: true
    plan: [{ id: db, adapter: neon, op: branch, name: feat, reset_on: 1 }]
    expect: { writes: [], comment: [was created without data, a reset would copy rows into it] }
  - close: true
    expect: { status: complete, writes: [DELETE /**/env/*, DELETE /**/branches/*] }
