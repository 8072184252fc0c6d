name: Comments forget and move the pull request's own resources, and mistakes get a reply
rules: [I7, P6]
policy: { version: 1, plans: [{ name: main, path: release.plan.yaml }, { name: data, path: data.plan.yaml }] }
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - open: feat
    files:
      data.plan.yaml: "{ version: 1, changes: [{ id: cb, adapter: clerk, op: redirect_allow, url: 'https://data.acme.example/' }] }"
  - comment: /lockkeeper forget
    expect: { runs: [], comment: not understood }
  - comment: /lockkeeper forget cb
    expect: { runs: [], comment: Several plans }
  - comment: /lockkeeper forget db --env production
    expect: { runs: [], comment: no such resources }
  - comment: /lockkeeper move db --to nowhere
    expect: { runs: [], comment: PLAN_MISSING }
  - comment: /lockkeeper forget cb --plan data
    as: stranger
    expect: { runs: [] }
  - comment: /lockkeeper forget cb --plan data
    twice: true
    expect: { runs: [complete], writes: 0, report: { forgets: true, plan: { name: data } } }
  - push: true
    plan: [{ id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }]
    files: { data.plan.yaml: "{ version: 1, changes: [] }" }
  - comment: /lockkeeper forget cb --orphans
    expect: { status: failed, writes: 0, ledger: { cb: ["~feat.acme.example"] } }
  - comment: /lockkeeper move db --to data.plan.yaml --as store
    expect: { runs: [complete], writes: 0, report: { movesTo: data } }
  - command: show --plan data
    expect: { says: [store, Neon branch feat] }
  - close: true
    expect: { neon: [], clerk: [https://data.acme.example/] }
