name: A pull request takes over its branch's resources without a write and removes them once
rules: [I8, P4]
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - open: feat
    unheard: true
  - command: apply --branch feat
    expect: { exit: 0, status: complete, scope: branch-feat, clerk: [https://feat.acme.example/] }
  - command: plan
    expect: { exit: 0, scope: pr-1, lines: { cb: unchanged }, writes: 0 }
  - push: true
    expect:
      status: complete
      scope: pr-1
      lines: { cb: unchanged }
      writes: 0
      ledger: { cb: ["~lockkeeper"] }
      managed: 1
  - close: true
    expect: { kind: destroy, status: complete, clerk: [], writes: 1 }
