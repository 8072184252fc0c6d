name: The slug is a valid host name on a branch with a slash, and the scope there is warned about
host: machine
plan:
  - { id: good, adapter: clerk, op: redirect_allow, url: "https://${ctx.slug}.shop.example/back" }
  - { id: bad, adapter: clerk, op: redirect_allow, url: "https://${ctx.scope}.shop.example" }
steps:
  - command: plan --branch fix/gate
    expect:
      codes: [HOST_NAME_INVALID]
      lines: { good: { changes: "https://branch-fix-gate-bec542761d6c.shop.example/back" } }
