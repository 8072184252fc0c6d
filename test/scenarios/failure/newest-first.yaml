name: A failure deletes the run's new resources, dependents first
rules: [I2]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - id: env
    adapter: vercel
    op: env
    branch: feat
    values: { DATABASE_URL: { from: db.connection_string }, APP_MODE: preview }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/cb, depends_on: [env] }
  - { id: last, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/last, depends_on: [callback] }
steps:
  - open: feat
    chaos: [{ provider: clerk, on: POST /redirect_urls, times: 5, fail: { status: 422, message: no such application } }]
    expect:
      status: failed
      lines: { db: rolled_back, env: rolled_back, callback: { status: failed, code: PROVIDER_INVALID }, last: skipped }
      writes:
        - "POST /projects/*/branches"
        - POST /**/reset_password
        - "POST /**/env"
        - "POST /redirect_urls"
        - "DELETE /**/env/*"
        - "DELETE /**/env/*"
        - "DELETE /projects/*/branches/*"
      neon: []
      vercel: {}
      managed: 0
      check: failure
