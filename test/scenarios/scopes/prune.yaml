name: A prune lists orphans and removes them only when confirmed
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
  - { id: old, adapter: clerk, op: redirect_allow, url: https://old.acme.example/ }
steps:
  - open: feat
  - push: true
    plan:
      - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
  - command: prune
    expect:
      exit: 0
      kind: prune
      status: complete
      drift: [{ kind: orphan, line: old }]
      writes: 0
      says: ["Would remove 1 orphan", "`lockkeeper resource prune old --pr 1 --installation lockkeeper`"]
  - command: prune cb
    expect: { exit: 2, code: USAGE, problem: { says: "`old`" }, writes: 0 }
  - command: prune --all old
    expect: { exit: 2, code: USAGE }
  - command: prune old
    expect:
      exit: 0
      kind: prune
      status: complete
      lines: { old: destroyed }
      clerk: [https://feat.acme.example/]
      managed: 1
