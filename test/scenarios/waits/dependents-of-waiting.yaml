name: Dependents of a waiting line wait for the same event
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: { from: env.preview_url } }
  - { id: db, adapter: neon, op: branch, name: feat, depends_on: [cb] }
steps:
  - open: feat
    expect:
      status: partial
      lines: { cb: { status: waiting, waitingFor: deploy }, db: { status: waiting, waitingFor: deploy } }
      neon: []
  - deployment: READY
    expect: { status: complete, neon: [feat] }
