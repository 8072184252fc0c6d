name: Drift that already matches the plan needs no override
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: one } }
steps:
  - open: feat
  - edit: [{ vercel.set: { key: APP_MODE, branch: feat, value: two } }]
  - push: true
    plan:
      - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: two } }
    expect: { status: complete, lines: { env: { status: unchanged, code: null } }, drift: [], warnings: [], writes: 0 }
  - command: apply
    expect: { exit: 0, writes: 0, drift: [] }
