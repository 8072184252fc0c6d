name: A plan turns pending into create once the deployment has finished
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: { from: env.preview_url } }
steps:
  - open: feat
    expect: { status: partial, lines: { cb: { status: waiting, waitingOn: env, waitingFor: deploy } } }
  - command: plan
    expect: { exit: 0, lines: { cb: { status: pending, waitingOn: env, waitingFor: "*" } }, writes: 0 }
  - deployment: READY
    unheard: true
  - command: plan
    expect: { exit: 0, lines: { cb: create }, writes: 0 }
