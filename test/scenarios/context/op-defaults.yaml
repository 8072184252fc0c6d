name: Omitted parameters get the op's defaults
plan:
  - { id: db, adapter: neon, op: branch }
  - { id: env, adapter: vercel, op: env, values: { APP_MODE: preview } }
steps:
  - open: feat
    expect: { status: complete, neon: ["~preview/pr-1"], vercel: { APP_MODE@preview/feat: preview } }
