name: The reconcile button reverts only drift
world: [{ github.role: { login: robin, role: write } }]
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - open: feat
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - push: true
    expect: { status: failed, lines: { env: { code: DRIFT_CHANGED } }, check: failure }
  - press: reconcile
    as: mallory
    expect: { runs: [], writes: 0, vercel: { MODE@preview/feat: by-hand } }
  - press: reconcile
    as: robin
    expect:
      { status: complete, lines: { env: { status: applied } }, vercel: { MODE@preview/feat: ours }, check: success }
