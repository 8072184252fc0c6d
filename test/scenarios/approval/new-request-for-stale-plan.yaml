name: A stale plan is replanned with one new approval request
rules: [I12, I7]
plan:
  - { id: one, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
  - { id: two, adapter: clerk, op: redirect_allow, url: https://two.acme.example/ }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    plan:
      - { id: one, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
      - { id: three, adapter: clerk, op: redirect_allow, url: https://three.acme.example/ }
    expect: { status: awaiting }
  - edit: [{ clerk.delete: { url: https://one.acme.example/ } }]
  - command: approve $digest
    as: robin
    expect: { exit: 2, code: ENV_NOT_APPROVED, status: awaiting, stops: [{ cause: drift, differs: true }] }
  - command: approve $digest
    as: robin
    expect:
      exit: 0
      status: complete
      clerk: [https://one.acme.example/, https://three.acme.example/, https://two.acme.example/]
