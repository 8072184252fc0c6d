name: A resource that exists as the plan wants it is adopted without a write, and destroy forgets it
world: [{ clerk.add: { url: https://feat.acme.example/ } }]
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - open: feat
    expect:
      status: complete
      lines: { cb: unchanged }
      writes: 0
      ledger: { cb: ["adopted redirect:https://feat.acme.example/"] }
  - close: true
    expect: { kind: destroy, status: complete, writes: 0, clerk: [https://feat.acme.example/], kept: ["~feat.acme"] }
