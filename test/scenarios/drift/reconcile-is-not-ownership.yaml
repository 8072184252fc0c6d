name: --reconcile overwrites nothing that Lockkeeper never managed
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: one } }
steps:
  - edit: [{ vercel.add: { key: APP_MODE, branch: feat, value: theirs } }]
  - open: feat
    unheard: true
  - command: apply --reconcile
    expect:
      exit: 1
      lines: { env: { status: blocked, code: ADOPT_REQUIRED } }
      vercel: { APP_MODE@preview/feat: theirs }
      writes: 0
