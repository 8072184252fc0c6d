name: A plan previews a reconcile without writing
rules: [I4]
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - open: feat
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - command: plan --reconcile
    expect:
      {
        exit: 0,
        lines: { env: { status: update, notes: { reconciles: "~would be overwritten" } } },
        drift: [{ kind: changed }],
        writes: 0,
        vercel: { MODE@preview/feat: by-hand },
      }
  - push: true
    expect: { status: failed, lines: { env: { code: DRIFT_CHANGED } } }
