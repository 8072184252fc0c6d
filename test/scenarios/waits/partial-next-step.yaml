name: Without --wait, a run ends as partial, exits 0 and shows how to continue
host: machine
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: { from: env.preview_url } }
steps:
  - open: feat
    unheard: true
  - command: apply
    expect:
      exit: 0
      status: partial
      lines: { env: applied, cb: { status: waiting, waitingFor: deploy } }
      says: "Run the same command again"
