name: A password from an earlier round is reported as rolled back
rules: [I2]
secrets: { PLANETSCALE_SERVICE_TOKEN_ID: canary-id-77d0, PLANETSCALE_SERVICE_TOKEN: canary-planetscale-e41b }
plan:
  version: 1
  providers: { planetscale: { organization: acme, database: storefront }, vercel: { project: storefront } }
  changes:
    - { id: db, adapter: planetscale, op: branch, name: feat }
    - { id: login, adapter: planetscale, op: password, branch: { from: db.name } }
    - { id: env, adapter: vercel, op: env, values: { DATABASE_URL: { from: login.connection_string } } }
    - { id: cb, adapter: clerk, op: redirect_allow, url: "not a url ${lines.env.preview_url}" }
steps:
  - open: feat
    expect: { lines: { login: applied, cb: waiting } }
  - deployment: READY
    expect: { status: failed, lines: { db: rolled_back, login: rolled_back }, managed: 0 }
