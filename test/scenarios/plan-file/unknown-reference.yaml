name: A reference to an unknown line is refused with the closest match
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: env, adapter: vercel, op: env, branch: feat, values: { URL: { from: dv.connection_string } } }
steps:
  - open: feat
    expect: { status: failed, problem: { code: REF_UNKNOWN, says: dv }, requests: 0, check: failure }
