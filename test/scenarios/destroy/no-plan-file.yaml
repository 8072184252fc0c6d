name: Destroy needs no valid plan file
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - open: feat
  - push: true
    plan: "version: ["
    expect: { status: failed, problem: PLAN_PARSE }
  - close: true
    expect: { kind: destroy, status: complete, clerk: [] }
