name: A PlanetScale password is replaced when revoked or recreated, and a promoted branch is not deleted
rules: [I1, I5]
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
  - edit: [{ planetscale.revoke: { branch: feat } }]
  - push: true
    expect:
      status: complete
      drift: [{ kind: missing, key: "password:feat/app" }]
      lines: { login: applied, env: applied }
  - command: recreate login
    expect: { status: complete, lines: { db: unchanged, login: applied, env: applied } }
  - edit: [{ planetscale.delete: { branch: feat } }]
  - push: true
    expect: { status: complete, lines: { db: applied, login: applied, env: applied } }
  - edit: [{ planetscale.update: { branch: feat, production: true } }]
  - close: true
    expect: { lines: { db: { code: DESTROY_FAILED, says: production branch } } }
