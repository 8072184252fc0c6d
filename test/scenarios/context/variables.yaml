name: Context variables are interpolated into strings
plan:
  - id: cb
    adapter: clerk
    op: redirect_allow
    url: "https://${ctx.scope}.${ctx.env}.acme.example/${ctx.git.branch}/${ctx.pr.number}"
steps:
  - open: feat
    expect: { status: complete, clerk: [https://pr-1.preview.acme.example/feat/1] }
