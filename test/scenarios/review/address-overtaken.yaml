name: A deployment that finishes after its pull request was closed does not bring the address back
plan: [{ id: env, adapter: vercel, op: env, values: { MODE: one } }]
steps:
  - open: feat
  - close: true
  - edit: [{ vercel.finish: { sha: $sha } }]
  - schedule: 15
    expect: { comment: ["!Preview"], requests: 0 }
