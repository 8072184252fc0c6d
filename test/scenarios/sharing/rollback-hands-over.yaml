name: A rollback leaves a resource that another scope has started to use
rules: [I13, I2]
plan:
  - &cb { id: cb, adapter: clerk, op: redirect_allow, url: https://shared.acme.example/ }
  - { id: db, adapter: neon, op: branch, name: late, depends_on: [cb] }
steps:
  - open: one
    chaos: [{ provider: neon, on: POST /projects/*/branches, fail: { status: 400 } }]
    meanwhile: { at: POST /**/branches, do: [{ open: two, plan: [*cb] }] }
    expect: { clerk: [https://shared.acme.example/] }
  - close: true
    on: two
    expect: { status: complete, clerk: [] }
