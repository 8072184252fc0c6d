name: Variables of one project that several lines write cause one redeploy, after the last write
rules: [P8]
plan:
  - { id: one, adapter: vercel, op: env, branch: feat, values: { A: one } }
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: two, adapter: vercel, op: env, branch: feat, values: { DATABASE_URL: { from: db.connection_string } } }
  - { id: three, adapter: vercel, op: env, branch: feat, values: { C: three }, depends_on: [two] }
steps:
  - open: feat
    expect:
      status: complete
      writes:
        - "POST /projects/*/branches"
        - "POST /**/env"
        - POST /**/reset_password
        - "POST /**/env"
        - "POST /**/env"
        - "POST /**/deployments"
      lines:
        one: { status: applied, notes: { redeployed: "true" } }
        three: { status: applied, notes: { redeployed: "true" } }
