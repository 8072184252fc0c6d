name: A refused redeploy rolls nothing back and is retried by the next run
rules: [P8]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: { from: env.preview_url } }
steps:
  - open: feat
    chaos: [{ provider: vercel, on: POST /**/deployments, fail: { status: 403, message: no more builds today } }]
    expect:
      status: failed
      lines:
        db: applied
        env: { status: applied, code: REDEPLOY_FAILED, says: env }
        callback: { status: skipped, code: REDEPLOY_FAILED }
      vercel: { APP_MODE@preview/feat: preview }
      neon: [feat]
      check: failure
  - comment: /lockkeeper retry
    expect:
      status: partial
      lines: { db: unchanged, env: { status: unchanged, notes: { redeployed: "true" } }, callback: waiting }
      writes: ["POST /**/deployments"]
