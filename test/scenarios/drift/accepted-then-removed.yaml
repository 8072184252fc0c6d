name: A destroy ends an acceptance, even if the pull request is reopened
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - open: feat
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - command: accept env --until 5d --reason why
    expect: { exit: 0 }
  - close: true
    expect: { status: complete, managed: 0 }
  - reopen: true
    expect: { status: complete, vercel: { MODE@preview/feat: ours } }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - push: true
    expect: { status: failed, lines: { env: { code: DRIFT_CHANGED } } }
