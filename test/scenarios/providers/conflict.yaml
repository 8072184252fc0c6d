name: A variable shared by several targets is not split
world:
  - { vercel.add: { key: SHARED, value: theirs } }
  - { vercel.move: { key: SHARED, to: { target: [preview, development] } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: "*", values: { SHARED: mine } }
steps:
  - open: feat
    expect: { status: failed, lines: { env: { code: PROVIDER_CONFLICT, says: SHARED } }, writes: 0 }
