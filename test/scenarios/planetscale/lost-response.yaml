name: A PlanetScale password whose response is lost is deleted, and an adopted branch stays
rules: [I2, I5, P4]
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
world: [{ planetscale.create: { branch: feat } }, { planetscale.password: { branch: feat, name: theirs } }]
settings: { planetscale: { pageSize: 1 } }
steps:
  - open: feat
    chaos: [{ provider: planetscale, drop: true }]
    expect: { status: failed, writes: [POST /**/passwords, DELETE /**/passwords/*] }
  - push: true
    expect: { status: complete }
  - close: true
    expect: { status: complete, writes: [DELETE /**/env/*, DELETE /**/passwords/*] }
