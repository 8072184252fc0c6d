name: A newer commit takes over from a run that waits
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: { from: env.preview_url } }
steps:
  - open: feat
    expect: { status: partial }
  - push: true
    expect: { status: partial, lines: { env: unchanged, cb: { status: waiting } } }
  - deployment: READY
    expect: { status: complete, lines: { cb: applied } }
