name: A destroy deletes what Lockkeeper created although somebody edited it, and says so in the output, the comment and the receipt
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: preview } }]
steps:
  - open: feat
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - close: true
    expect:
      status: complete
      lines: { env: { status: destroyed, notes: { changedOutside: "~MODE" } } }
      warnings: [{ code: CHANGED_OUTSIDE, says: [MODE] }]
      comment: [CHANGED_OUTSIDE, MODE]
      vercel: {}
