name: A variable without a value in this run is refused
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: "https://${ctx.pr.number}.acme.example/" }
steps:
  - main: true
    expect: { runs: [failed], problem: { code: CTX_NULL, says: ctx.pr.number }, requests: 0 }
