name: An existing branch with its parent’s password is left alone with a warning
rules: [I1, I5]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: env, adapter: vercel, op: env, values: { DATABASE_URL: { from: db.pooled_connection_string } } }
world: [{ neon.create: { name: feat } }]
steps:
  - open: feat
    expect:
      status: complete
      lines: { db: unchanged }
      warnings: [{ code: PASSWORD_SHARED, says: as on main }]
      comment: same password
  - command: plan
    expect: { says: same password }
  - edit: [{ neon.rotate: { branch: feat } }]
  - push: true
    expect: { status: complete, lines: { env: applied }, warnings: [] }
