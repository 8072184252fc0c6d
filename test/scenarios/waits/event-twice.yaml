name: A duplicate deployment event changes nothing
rules: [I10]
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: { from: env.preview_url } }
steps:
  - open: feat
  - deployment: READY
    expect: { status: complete, writes: 1 }
  - redeliver: true
    expect: { runs: [], writes: 0 }
