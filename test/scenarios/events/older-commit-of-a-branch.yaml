name: A command for an older commit of a branch changes nothing, resolves no secret, and exits 0
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: one } }
steps:
  - open: feat
    unheard: true
  - push: true
    unheard: true
    plan:
      - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: two, K: { secret: env://STRIPE_KEY } } }
  - command: apply --branch feat
    expect: { exit: 0, status: complete, vercel: { APP_MODE@preview/feat: two } }
  - secrets: { STRIPE_KEY: null }
  - command: apply --branch feat --sha $commit1
    expect: { exit: 0, status: stale, problem: STALE, writes: 0, requests: 0, vercel: { APP_MODE@preview/feat: two } }
