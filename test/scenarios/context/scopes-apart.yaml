name: Two pull requests have separate scopes and do not claim or report each other's resources
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: "https://${ctx.git.branch}.acme.example/" }
steps:
  - open: one
    expect: { status: complete, scope: pr-1, managed: 1 }
  - open: two
    expect: { status: complete, scope: pr-2, managed: 1 }
  - command: plan
    expect: { exit: 0, drift: [], writes: 0 }
  - close: true
    on: one
    expect: { status: complete, kind: destroy, clerk: [https://two.acme.example/] }
