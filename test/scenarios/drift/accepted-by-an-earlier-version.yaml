name: An unbound acceptance from an older version covers no drift
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - open: feat
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - command: accept env --until 5d --reason why
    expect: { exit: 0 }
  - item: { of: scope, sk: ACCEPT#env, remove: [for, found] }
  - push: true
    expect: { status: failed, lines: { env: { code: DRIFT_CHANGED } }, writes: 0 }
