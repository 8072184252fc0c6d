# A pull request that changes the schema gets a PlanetScale branch with that schema, and a deploy request into staging.
# Both outlive the merge, so that someone can deploy the request afterwards.
version: 1
providers:
  planetscale: { organization: acme, database: billing }
changes:
  - { id: db, adapter: planetscale, op: branch, environments: [preview], parent: staging, keep_after_merge: true }
  - { id: login, adapter: planetscale, op: password, environments: [preview], branch: { from: db.name } }
  - id: schema
    adapter: command
    op: run
    environments: [preview]
    path: packages/db
    setup: npm ci
    run: [npx, drizzle-kit, push, --force]
    env: { DATABASE_URL: { from: login.connection_string } }
    when_changed: [schema]
    repeatable: true
  - id: request
    adapter: planetscale
    op: deploy_request
    environments: [preview]
    depends_on: [schema]
    branch: { from: db.name }
    into: staging
    notes: "Pull request #${ctx.pr.number}"
    auto_delete_branch: true
