name: The nightly cleanup removes and reports a pull request whose close event was missed
rules: [P6]
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: "https://${ctx.git.branch}.acme.example/" }
steps:
  - open: one
  - open: two
  - close: true
    on: one
    unheard: true
    expect: { clerk: [https://one.acme.example/, https://two.acme.example/] }
  - night: true
    on: one
    expect:
      kind: destroy
      status: complete
      clerk: [https://two.acme.example/]
      comment: "Removed 1 resource"
      log: "clean-up finished"
  - night: true
    expect: { clerk: [https://two.acme.example/], writes: 0 }
