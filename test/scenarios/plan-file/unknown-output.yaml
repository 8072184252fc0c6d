name: An unknown output is refused with the valid names
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: env, adapter: vercel, op: env, branch: feat, values: { URL: { from: db.uri } } }
steps:
  - open: feat
    expect: { status: failed, problem: { code: REF_OUTPUT_UNKNOWN, says: connection_string }, requests: 0 }
