name: An externally deleted resource is recreated and reported
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - open: feat
  - edit: [{ clerk.delete: { url: https://feat.acme.example/ } }]
  - command: plan
    expect: { exit: 0, lines: { cb: create }, drift: [{ kind: missing, line: cb }], writes: 0 }
  - push: true
    expect:
      status: complete
      lines: { cb: applied }
      drift: [{ kind: missing, line: cb }]
      clerk: [https://feat.acme.example/]
