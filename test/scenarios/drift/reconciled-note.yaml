name: A line reconciled by comment says so, and a destroy still deletes its resource
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: preview } }]
steps:
  - open: feat
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - comment: /lockkeeper reconcile env
    expect:
      status: complete
      lines: { env: { status: applied, notes: { reconciled: "true" } } }
      drift: [{ kind: changed }]
      comment: [reconciled]
  - close: true
    expect: { status: complete, vercel: {}, managed: 0 }
