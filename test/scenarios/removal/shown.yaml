name: A removal's digest shows the effects that its approval covers
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://live.acme.example/ }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - command: destroy --env production --branch main
    expect: { exit: 2, kind: destroy, status: awaiting }
  - command: show $digest
    expect:
      exit: 0
      requests: 0
      says: [of a destroy in production, "https://live.acme.example/: delete", "1 line when planned: cb", "!File"]
  - command: diff $digest1 $digest2
    expect: { exit: 0, says: [The run kind, The plans make different changes, "create → delete"] }
