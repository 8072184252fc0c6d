name: A line waits for a deployment URL without a running function and resumes on the event
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: { from: env.preview_url } }
steps:
  - open: feat
    expect:
      status: partial
      lines: { env: applied, callback: { status: waiting } }
      check: in_progress
  - deployment: READY
    expect:
      status: complete
      round: 2
      lines: { callback: applied }
      clerk: ["*"]
