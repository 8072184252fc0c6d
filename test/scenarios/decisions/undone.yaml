name: An undo removes only the resources that the run created
rules: [I2, P4]
plan:
  - { id: one, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
steps:
  - open: feat
    expect: { status: complete }
  - push: true
    plan:
      - { id: one, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
      - { id: two, adapter: clerk, op: redirect_allow, url: https://two.acme.example/ }
    expect: { status: complete, clerk: [https://one.acme.example/, https://two.acme.example/] }
  - command: undo $run
    as: kim
    expect:
      exit: 0
      status: complete
      kind: prune
      says: Undo removed 1 resource
      writes: 1
      clerk: [https://one.acme.example/]
  - command: undo $run
    as: kim
    expect: { exit: 2, code: USAGE, says: created nothing to undo, writes: 0 }
