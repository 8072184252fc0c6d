name: Destroy deletes what Lockkeeper created even when it was edited outside, and says so
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: one } }
steps:
  - open: feat
  - edit: [{ vercel.set: { key: APP_MODE, branch: feat, value: by hand } }]
  - close: true
    expect:
      kind: destroy
      status: complete
      vercel: {}
      lines: { env: { notes: { changedOutside: "~APP_MODE" } } }
      warnings: [{ code: CHANGED_OUTSIDE, says: APP_MODE }]
      comment: [APP_MODE, outside]
