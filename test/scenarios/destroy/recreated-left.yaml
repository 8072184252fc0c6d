name: An externally recreated resource is kept and reported
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - open: feat
  - edit: [{ clerk.recreate: { url: https://feat.acme.example/ } }]
  - close: true
    expect: { kind: destroy, status: complete, clerk: [https://feat.acme.example/], writes: 0, managed: 0 }
