name: A provider failure marks the line as an error, and the plan exits 1
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - open: feat
    unheard: true
  - command: plan
    chaos: [{ provider: neon, on: "GET /projects/*/branches", times: 99, fail: { status: 500 } }]
    expect:
      exit: 1
      code: PROVIDER_TRANSIENT
      lines: { db: { status: error, code: PROVIDER_TRANSIENT }, cb: create }
      writes: 0
