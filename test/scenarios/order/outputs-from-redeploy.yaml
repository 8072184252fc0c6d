name: Deployment outputs come from the run's redeploy, never from the earlier build
rules: [P8]
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: one } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: { from: env.preview_url } }
steps:
  - open: feat
  - deployment: READY
    expect: { status: complete, lines: { callback: applied } }
  - comment: /lockkeeper retry
    expect: { status: complete, lines: { callback: unchanged }, writes: 0 }
  - edit: [{ vercel.set: { key: APP_MODE, branch: feat, value: edited } }]
  - comment: /lockkeeper reconcile env
    expect:
      status: partial
      lines: { env: { status: applied, notes: { redeployed: "true" } }, callback: { status: waiting, waitingOn: env } }
      writes: ["PATCH /**/env/*", "POST /**/deployments"]
