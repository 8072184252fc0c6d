name: A late job from the last commit recreates nothing after a destroy
rules: [I8, I10]
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - open: feat
  - close: true
    expect: { kind: destroy, status: complete, clerk: [] }
  - rerun: check
    expect: { clerk: [], writes: 0 }
  - redeliver: true
    expect: { clerk: [], writes: 0 }
