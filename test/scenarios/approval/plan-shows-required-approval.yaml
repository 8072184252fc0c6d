name: A plan shows which environments require approval and which run is active
policy:
  version: 1
  environments: { preview: { protected: true } }
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
steps:
  - open: feat
    expect: { status: awaiting }
  - command: plan --pr 1 --installation lockkeeper
    expect: { exit: 0, writes: 0, says: ["Changes to preview require approval"] }
  - held: 30
  - command: plan --pr 1 --installation lockkeeper
    expect: { exit: 0, says: [holds the lease of this scope] }
