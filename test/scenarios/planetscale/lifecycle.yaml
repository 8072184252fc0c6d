name: A PlanetScale password reaches its variable and is removed with its branch
rules: [I1, I10, P4]
secrets:
  PLANETSCALE_SERVICE_TOKEN_ID: canary-id-77d0
  PLANETSCALE_SERVICE_TOKEN: canary-planetscale-e41b
  PASSWORD_PREFIX: pscale_pw_
plan:
  version: 1
  providers: { planetscale: { organization: acme, database: storefront }, vercel: { project: storefront } }
  changes:
    - { id: db, adapter: planetscale, op: branch, name: feat }
    - { id: login, adapter: planetscale, op: password, name: app, branch: { from: db.name } }
    - { id: env, adapter: vercel, op: env, values: { DATABASE_URL: { from: login.connection_string } } }
steps:
  - open: feat
    twice: true
    expect: { status: complete, vercel: { DATABASE_URL@preview/feat: "~@aws.connect.psdb.cloud/storefront?ssl=" } }
  - push: true
    expect: { status: complete, writes: 0 }
  - close: true
    expect: { status: complete, writes: [DELETE /**/env/*, DELETE /**/passwords/*, DELETE /**/branches/feat] }
