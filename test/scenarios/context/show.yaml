name: show lists a scope's resources without provider calls or writes
rules: [I4]
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
steps:
  - open: feat
    expect: { status: complete }
  - command: show --pr 1
    expect:
      { exit: 0, requests: 0, says: [1 resource managed in preview, https://one.acme.example/, No run holds the lease] }
