name: Development variables trigger no redeploy
rules: [P8]
plan:
  - { id: env, adapter: vercel, op: env, target: development, values: { APP_MODE: local } }
steps:
  - open: feat
    expect: { status: complete, lines: { env: { status: applied, notes: null } }, writes: ["POST /**/env"] }
