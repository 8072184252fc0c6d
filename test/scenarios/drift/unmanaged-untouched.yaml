name: A plan lists unmanaged resources separately and leaves them unchanged
world: [{ clerk.add: { url: https://by-hand.acme.example/ } }]
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - open: feat
    expect: { status: complete, clerk: [https://by-hand.acme.example/, https://feat.acme.example/] }
  - command: plan
    expect:
      exit: 0
      kind: plan
      lines: { cb: unchanged }
      drift: [{ kind: unmanaged, key: "~by-hand" }]
  - close: true
    expect: { kind: destroy, status: complete, clerk: [https://by-hand.acme.example/] }
