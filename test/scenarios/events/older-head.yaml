name: An event about a commit that is no longer the head is superseded
rules: [P6]
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: one } }
steps:
  - open: feat
    unheard: true
  - push: true
    plan:
      - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: two } }
    expect: { status: complete, vercel: { APP_MODE@preview/feat: two } }
