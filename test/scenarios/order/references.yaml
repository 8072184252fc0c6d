name: A line runs after the lines it refers to, regardless of file order
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { DATABASE_URL: { from: db.connection_string } } }
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    expect:
      status: complete
      lines: { db: applied, env: applied }
      writes: ["POST /projects/*/branches", POST /**/reset_password, "POST /**/env", "POST /**/deployments"]
