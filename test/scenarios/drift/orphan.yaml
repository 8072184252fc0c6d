name: Removing a line leaves a reported orphan, which a destroy deletes
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
  - { id: old, adapter: clerk, op: redirect_allow, url: https://old.acme.example/ }
steps:
  - open: feat
  - push: true
    plan:
      - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
    expect:
      status: complete
      drift: [{ kind: orphan, key: "~old.acme" }]
      clerk: [https://feat.acme.example/, https://old.acme.example/]
      writes: 0
  - command: plan
    expect: { drift: [{ kind: orphan, key: "~old.acme" }] }
  - close: true
    expect: { kind: destroy, status: complete, clerk: [] }
