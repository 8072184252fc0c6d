name: A protected prune needs approval and removes only the listed orphans
rules: [I7]
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
  - { id: old, adapter: clerk, op: redirect_allow, url: https://old.acme.example/ }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    plan:
      - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
    expect: { status: complete, drift: [{ kind: orphan, line: old }], writes: 0 }
  - command: prune --env production
    on: main
    expect: { exit: 0, kind: prune, drift: [{ kind: orphan, line: old }], writes: 0, says: ["Would remove 1 orphan"] }
  - command: prune --all --env production
    on: main
    expect:
      exit: 2
      code: ENV_NOT_APPROVED
      kind: prune
      status: awaiting
      lines: { old: delete }
      writes: 0
      says: ["delete", "Approval required to prune"]
  - command: approve $digest
    as: robin
    expect:
      exit: 0
      kind: prune
      status: complete
      lines: { old: destroyed }
      clerk: [https://feat.acme.example/]
      managed: 1
  - command: receipt $run
    expect: { exit: 0, says: ["prune", "robin approved plan"] }
