name: A prune comment gets its own reply and leaves the scope's comment and check unchanged
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
  - { id: old, adapter: clerk, op: redirect_allow, url: https://old.acme.example/ }
steps:
  - open: feat
  - push: true
    plan:
      - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
  - comment: /lockkeeper prune
    expect: { kind: prune, status: complete, writes: 0 }
  - comment: /lockkeeper prune --all
    expect: { kind: prune, status: complete, clerk: [https://feat.acme.example/] }
