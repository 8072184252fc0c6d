name: Two planning failures are both reported
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - main: true
    chaos:
      - { provider: neon, on: GET /projects/*/branches, times: 9, fail: { status: 403, message: who are you } }
      - { provider: clerk, on: GET /redirect_urls, times: 9, fail: { status: 422, message: no } }
    expect:
      status: failed
      lines: { db: { status: error, code: PROVIDER_AUTH }, cb: { status: error, code: PROVIDER_INVALID } }
      check: { conclusion: failure, says: [who are you, "422"] }
      writes: 0
