name: A destroy reports deleted drifted resources even after a crash
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours, TWO: ours } }]
steps:
  - open: feat
  - edit:
      - { vercel.set: { key: MODE, branch: feat, value: by-hand } }
      - { vercel.set: { key: TWO, branch: feat, value: by-hand } }
  - close: true
    fault: { of: provider.fetch, line: env, after: 3, is: after }
    expect: { status: complete, vercel: {}, warnings: [{ says: [MODE, TWO] }] }
