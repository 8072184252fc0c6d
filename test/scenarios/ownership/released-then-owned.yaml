name: A resource released by another scope is adopted unchanged and deleted by neither
world: [{ clerk.add: { url: https://shared.acme.example/ } }]
plan: [{ id: cb, adapter: clerk, op: redirect_allow, url: https://shared.acme.example/ }]
steps:
  - open: one
    expect: { status: complete, managed: 1, ledger: { cb: ["~adopted"] }, writes: 0 }
  - open: two
    expect: { status: complete, managed: 0, writes: 0 }
  - close: true
    on: one
    expect:
      { kind: destroy, status: complete, writes: 0, kept: ["~shared.acme"], clerk: [https://shared.acme.example/] }
  - push: true
    on: two
    expect: { status: complete, managed: 1, ledger: { cb: ["~adopted"] }, writes: 0 }
  - close: true
    on: two
    expect: { kind: destroy, status: complete, writes: 0, clerk: [https://shared.acme.example/] }
