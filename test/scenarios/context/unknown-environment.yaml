name: An undeclared environment is refused with the valid names
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - open: feat
    unheard: true
  - command: plan --env prevue
    expect: { exit: 2, code: ENV_UNKNOWN, says: preview, requests: 0 }
