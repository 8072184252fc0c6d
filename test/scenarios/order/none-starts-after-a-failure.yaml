name: After a failure, ready lines do not start and applied ones are rolled back
plan:
  - { id: app, adapter: clerk, op: redirect_allow, url: https://early.acme.example/ }
  - { id: bad, adapter: neon, op: branch, name: feat }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://after.acme.example/, depends_on: [app] }
steps:
  - open: feat
    chaos: [{ provider: neon, on: POST /projects/*/branches, fail: { status: 422, message: too many branches } }]
    expect:
      status: failed
      lines: { app: rolled_back, bad: { status: failed, code: PROVIDER_INVALID }, cb: skipped }
      writes: ["POST /redirect_urls", "POST /projects/*/branches", "DELETE /redirect_urls/*"]
      clerk: []
