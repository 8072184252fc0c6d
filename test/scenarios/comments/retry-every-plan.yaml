name: A bare retry repeats every failed plan, and only those
policy:
  version: 1
  plans:
    - { name: main, path: release.plan.yaml }
    - { name: data, path: data.plan.yaml }
    - { name: none, path: none.plan.yaml }
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - open: feat
    files:
      data.plan.yaml: "{ version: 1, changes: [{ id: cb, adapter: clerk, op: redirect_allow, url: 'https://data.acme.example/' }] }"
      none.plan.yaml: "{ version: 1, changes: [] }"
    chaos: [{ provider: clerk, on: "POST /**", times: 99, fail: { status: 422 } }]
    expect: { clerk: [] }
  - comment: /lockkeeper RETRY now that Clerk is back
    twice: true
    expect: { runs: [complete, complete] }
