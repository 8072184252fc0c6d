name: Accepting a line without drift is refused and covers no earlier or later drift
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - open: feat
  - command: accept env --until 5d --reason because
    expect: { exit: 1, status: failed, lines: { env: { status: blocked, code: NOTHING_TO_ACCEPT } }, writes: 0 }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - push: true
    expect: { status: failed, lines: { env: { code: DRIFT_CHANGED } } }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: ours } }]
  - comment: /lockkeeper accept env until 5d because
    expect: { status: failed, lines: { env: { code: NOTHING_TO_ACCEPT } }, writes: 0 }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - push: true
    expect: { status: failed, lines: { env: { code: DRIFT_CHANGED } }, vercel: { MODE@preview/feat: by-hand } }
