name: Updates from a failed run are deployed by the next run, even without new writes
rules: [P8, I2]
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: one } }]
steps:
  - open: feat
    expect: { status: complete }
  - push: true
    plan:
      - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: two } }
      - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [env] }
    chaos: [{ provider: clerk, on: POST /redirect_urls, fail: { status: 422, message: no } }]
    expect:
      status: failed
      lines: { env: { status: applied, notes: { redeploy: "due: the next run deploys it" } }, callback: failed }
      notUndone: ["~APP_MODE"]
      writes: ["PATCH /**/env/*", "POST /redirect_urls"]
  - comment: /lockkeeper retry
    expect:
      status: complete
      lines: { env: { status: unchanged, notes: { redeployed: "true" } } }
      writes: ["POST /redirect_urls", "POST /**/deployments"]
