name: A renamed line keeps its resources without a write
rules: [P4]
plan:
  - { id: before, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - open: feat
  - push: true
    plan:
      - { id: after, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
    expect:
      { status: complete, writes: 0, drift: [], ledger: { after: ["lockkeeper redirect:https://feat.acme.example/"] } }
