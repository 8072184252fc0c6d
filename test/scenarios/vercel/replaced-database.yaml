name: The advice to prune a replaced database waits for a build with the new one
rules: [P8]
plan:
  - { id: db, adapter: neon, op: branch, name: one }
  - &env { id: env, adapter: vercel, op: env, values: { URL: { from: db.connection_string } } }
steps:
  - open: feat
  - deployment: READY
  - push: true
    unheard: true
    plan: [{ id: db, adapter: neon, op: branch, name: two }, *env]
  - edit: [{ vercel.finish: { sha: $sha, state: ERROR } }]
  - command: apply
    expect: { status: complete, says: &wait check that nothing live from }
  - command: prune
    expect: { says: *wait, writes: 0 }
