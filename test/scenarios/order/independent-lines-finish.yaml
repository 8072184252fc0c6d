name: After a failure, running lines finish and no new line starts
plan:
  - { id: app, adapter: clerk, op: redirect_allow, url: https://early.acme.example/ }
  - { id: bad, adapter: neon, op: branch, name: feat }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://after.acme.example/, depends_on: [app] }
steps:
  - open: feat
    chaos: [{ provider: neon, on: POST /projects/*/branches, fail: { status: 422, message: too many branches } }]
    meanwhile: { at: POST /redirect_urls, do: [{ deliver: true }] }
    expect:
      status: failed
      lines: { app: rolled_back, bad: { status: failed, code: PROVIDER_INVALID }, cb: skipped }
      writes: ["POST /projects/*/branches", "POST /redirect_urls", "DELETE /redirect_urls/*"]
      clerk: []
