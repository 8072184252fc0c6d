# Each pull request is deployed to its own Fly app, on a migrated Neon branch.
version: 1
providers:
  neon: { project: calm-river-12345678 }
changes:
  - { id: db, adapter: neon, op: branch, environments: [preview], name: "preview/${ctx.slug}" }
  - id: migrate
    adapter: command
    op: run
    environments: [preview]
    setup: npm ci
    run: [npm, run, migrate]
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    migrations: migrations
  - { id: app, recipe: fly_machines.app, environments: [preview], app_name: "acme-api-${ctx.slug}", org_slug: acme }
  - id: db-url
    recipe: fly.secret
    environments: [preview]
    app: { from: app.name }
    name: DATABASE_URL
    value: { from: db.pooled_connection_string }
  - id: deploy
    adapter: command
    op: run
    environments: [preview]
    depends_on: [migrate, db-url]
    releases_code: true
    setup: curl --fail --silent --location https://fly.io/install.sh | sh
    run: '"$HOME/.fly/bin/flyctl" deploy --remote-only --app "$APP"'
    env:
      APP: { from: app.name }
      FLY_API_TOKEN: { secret: env://FLY_DEPLOY_TOKEN }
      # Machines get a changed secret only with a deploy, so a new connection string must run this line again.
      DATABASE_URL: { from: db.pooled_connection_string }
    repeatable: true
