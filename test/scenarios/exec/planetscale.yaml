name: exec gives a stored PlanetScale password, unless its branch is production's
secrets:
  PLANETSCALE_SERVICE_TOKEN_ID: canary-id-77d0
  PLANETSCALE_SERVICE_TOKEN: canary-planetscale-e41b
  PASSWORD_PREFIX: pscale_pw_
plan:
  version: 1
  providers: { planetscale: { organization: acme, database: storefront } }
  changes:
    - { id: db, adapter: planetscale, op: branch, name: feat, environments: [preview] }
    - { id: login, adapter: planetscale, op: password, branch: { from: db.name }, environments: [preview] }
    - { id: live, adapter: planetscale, op: password, branch: main, environments: [preview] }
    - { id: both, adapter: planetscale, op: password, branch: reports }
world: [{ planetscale.create: { branch: reports } }]
steps:
  - open: feat
    expect: { status: complete }
  - command: exec --with A=login.connection_string --with B=both.password -- mysql
    expect: { exit: 0, says: "mysql got A: a URL with a password" }
  - command: exec --with PASSWORD=live.password -- mysql
    expect: { problem: { code: PRODUCTION_OUTPUT, says: main is a production branch } }
  - command: apply --env production
  - command: approve $digest
    as: robin
  - command: exec --with PASSWORD=both.password -- mysql
    expect: { problem: { code: PRODUCTION_OUTPUT, says: "(production), which is protected" } }
  - edit: [{ planetscale.update: { branch: feat, default: true } }]
  - command: exec --with PASSWORD=login.password -- mysql
    expect: { problem: { code: PRODUCTION_OUTPUT, says: feat is the default branch } }
  - edit: [{ planetscale.update: { branch: feat, default: false, protected: true } }]
  - command: exec --with PASSWORD=login.password -- mysql
    expect: { problem: { code: PRODUCTION_OUTPUT, says: feat is protected } }
