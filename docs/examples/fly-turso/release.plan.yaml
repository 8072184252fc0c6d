# Each pull request gets a Fly app and a copy of the database. Run `fly deploy --app <name>` after the apply.
version: 1
rollback: restore
changes:
  - { id: app, recipe: fly_machines.app, environments: [preview], app_name: "acme-api-${ctx.slug}", org_slug: acme }
  - id: db
    recipe: turso.database_branch
    environments: [preview]
    organization: acme
    name: "api-${ctx.slug}"
    parent: api-staging
  - id: db-url
    recipe: fly.secret
    environments: [preview]
    app: { from: app.name }
    name: TURSO_DATABASE_URL
    value: libsql://${lines.db.hostname}
  # A group token works for every database in the group, so keep production in another group.
  - id: db-token
    recipe: fly.secret
    environments: [preview]
    app: { from: app.name }
    name: TURSO_AUTH_TOKEN
    value: { secret: env://TURSO_GROUP_TOKEN }
