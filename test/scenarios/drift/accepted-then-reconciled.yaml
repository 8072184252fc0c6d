name: Reconciling ends an acceptance, even if the same drift returns
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - open: feat
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - command: accept env --until 5d --reason why
    expect: { exit: 0 }
  - command: reconcile env
    expect: { exit: 0, vercel: { MODE@preview/feat: ours } }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - push: true
    expect: { status: failed, lines: { env: { code: DRIFT_CHANGED } } }
