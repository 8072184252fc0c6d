name: A rolled-back line does not orphan resources from earlier runs
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: one } }
steps:
  - open: feat
    expect: { status: complete }
  - push: true
    plan:
      - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: two, NEW_ONE: new } }
      - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [env] }
    chaos: [{ provider: clerk, on: POST /redirect_urls, fail: { status: 422, message: no } }]
    expect:
      status: failed
      drift: []
      notUndone: ["~APP_MODE"]
      vercel: { APP_MODE@preview/feat: two, NEW_ONE@preview/feat: null }
  - comment: /lockkeeper prune --all
    expect: { vercel: { APP_MODE@preview/feat: two } }
