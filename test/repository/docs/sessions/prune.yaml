name: What no line wants any more is shown, and goes when it is told to
rules: [R0.6, R1.67]
plan:
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
  - { id: old, adapter: clerk, op: redirect_allow, url: https://old.acme.example/ }
steps:
  - open: feat
  - push: true
    plan:
      - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
  - command: prune --pr 1 --stack lockkeeper
    expect: { exit: 0, writes: 0 }
  - command: prune old --pr 1 --stack lockkeeper
    expect: { exit: 0, clerk: [https://feat.acme.example/] }
