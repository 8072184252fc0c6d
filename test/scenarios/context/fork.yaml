name: A pull request from a fork starts nothing and gets no secret
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - open: { branch: feat, fork: true }
    expect: { runs: [], requests: 0 }
