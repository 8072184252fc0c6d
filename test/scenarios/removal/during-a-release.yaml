name: A prune and a release can both await approval, and applying one makes the other request it again
rules: [I12]
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://live.acme.example/ }
  - { id: old, adapter: clerk, op: redirect_allow, url: https://old.acme.example/ }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    plan: [{ id: cb, adapter: clerk, op: redirect_allow, url: https://live.acme.example/ }]
    expect: { status: complete, drift: [{ kind: orphan }] }
  - main: true
    plan:
      - { id: cb, adapter: clerk, op: redirect_allow, url: https://live.acme.example/ }
      - { id: new, adapter: clerk, op: redirect_allow, url: https://new.acme.example/ }
    expect: { status: awaiting }
  - minutes: 1
  - command: prune --all --env production --branch main
    expect: { exit: 2, status: awaiting, writes: 0 }
  - command: runs
    expect: { says: ["apply", "prune", "awaiting"] }
  - command: approve $digest
    as: robin
    expect: { exit: 0, kind: prune, status: complete, clerk: [https://live.acme.example/] }
