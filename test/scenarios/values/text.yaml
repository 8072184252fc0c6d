name: A string that references an output is written once the output is known
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: "preview of ${ctx.scope}, $${HOME}" } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: "${lines.env.preview_url}/callback" }
steps:
  - open: feat
    expect:
      status: partial
      lines: { env: applied, callback: { status: waiting } }
  - deployment: READY
    expect:
      status: complete
      lines: { callback: applied }
      clerk: ["~/callback"]
