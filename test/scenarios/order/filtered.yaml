name: A reference to a line that this environment leaves out is refused
plan:
  - { id: db, adapter: neon, op: branch, name: feat, environments: [production] }
  - { id: env, adapter: vercel, op: env, branch: feat, values: { URL: { from: db.connection_string } } }
steps:
  - open: feat
    expect: { status: failed, problem: { code: REF_FILTERED, says: db }, requests: 0 }
