name: A pull request closed while its run waits is removed, and the event then does nothing
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: { from: env.preview_url } }
steps:
  - open: feat
    expect: { status: partial }
  - close: true
    expect: { kind: destroy, status: complete, vercel: {} }
  - deployment: READY
    expect: { writes: 0, clerk: [] }
