name: One approval covers a PlanetScale branch and a password that a crash interrupts
rules: [P4, P7]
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
  - main: true
    expect: { status: awaiting, writes: 0 }
  - command: approve $digest
    as: robin
    fault: { of: provider.fetch, line: login, after: 3, is: after }
    expect: { status: complete, questions: 1 }
