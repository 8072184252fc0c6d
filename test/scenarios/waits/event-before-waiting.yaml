name: A deployment that had finished before the run began is used at once
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: { from: env.preview_url } }
steps:
  - open: feat
  - deployment: READY
  - push: true
    unheard: true
  - deployment: READY
    unheard: true
  - command: apply
    expect: { exit: 0, status: complete, lines: { env: unchanged, cb: applied } }
