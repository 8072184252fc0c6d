name: A branch without a pull request gets its own unique scope
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: "https://${ctx.scope}.acme.example/" }
steps:
  - open: feat/x
    unheard: true
  - command: apply --branch feat/x
    expect:
      { exit: 0, scope: branch-feat~2Fx, status: complete, managed: 1, clerk: [https://branch-feat~2Fx.acme.example/] }
  - open: feat-x
    unheard: true
  - command: apply --branch feat-x
    on: feat-x
    expect:
      exit: 0
      scope: branch-feat-x
      status: complete
      managed: 1
      clerk: [https://branch-feat-x.acme.example/, https://branch-feat~2Fx.acme.example/]
  - command: destroy --branch feat-x
    on: feat-x
    expect: { exit: 0, scope: branch-feat-x, status: complete, clerk: [https://branch-feat~2Fx.acme.example/] }
