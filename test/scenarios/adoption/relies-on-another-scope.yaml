name: A line may use another scope's resource unchanged, and only the owner's destroy removes it
rules: [I5]
plan: [{ id: cb, adapter: clerk, op: redirect_allow, url: https://acme.example/shared }]
steps:
  - open: owner
    expect: { status: complete, ledger: { cb: ["lockkeeper redirect:https://acme.example/shared"] } }
  - open: guest
    expect: { status: complete, lines: { cb: unchanged }, managed: 0, writes: 0 }
  - push: true
    on: owner
    expect:
      status: complete
      lines: { cb: unchanged }
      ledger: { cb: ["lockkeeper redirect:https://acme.example/shared"] }
      writes: 0
  - close: true
    on: guest
    expect: { status: complete, clerk: [https://acme.example/shared] }
  - close: true
    on: owner
    expect: { status: complete, clerk: [] }
