name: An unknown variable is refused regardless of its characters
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: "https://${ctx.git.Branch}.acme.example/" }
steps:
  - open: feat
    expect: { status: failed, problem: { code: CTX_NULL, says: ctx.git.branch }, requests: 0 }
