name: A failed run keeps and reports its updates
rules: [I2]
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: one } }
steps:
  - open: feat
    expect: { status: complete }
  - push: true
    plan:
      - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: two } }
      - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [env] }
    chaos: [{ provider: clerk, on: POST /redirect_urls, fail: { status: 422, message: no } }]
    expect: { status: failed, notUndone: ["~APP_MODE"], vercel: { APP_MODE@preview/feat: two } }
