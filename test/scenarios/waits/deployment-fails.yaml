name: A deployment that fails rolls nothing back, and the lines that need it say so
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: { from: env.preview_url } }
steps:
  - open: feat
    expect: { status: partial }
  - deployment: ERROR
    expect:
      status: failed
      lines: { cb: { code: EXTERNAL_FAILED } }
      vercel: { APP_MODE@preview/feat: preview }
      writes: 0
      check: failure
      comment: ["Apply failed at cb (EXTERNAL_FAILED)", "**Next:**"]
