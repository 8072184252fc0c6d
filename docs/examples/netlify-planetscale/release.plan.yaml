# Each Deploy Preview gets a MySQL branch and its own Stripe webhook. Give previews a Stripe test key.
version: 1
rollback: restore
providers:
  planetscale: { organization: acme, database: storefront }
  netlify: { site: storefront.netlify.app }
changes:
  - { id: db, adapter: planetscale, op: branch, environments: [preview] }
  - id: login
    adapter: planetscale
    op: password
    environments: [preview]
    branch: { from: db.name }
    connection_params: sslaccept=strict # for Prisma
  # The URL is predictable, so the signing secret exists before the build that needs it.
  - id: payments
    recipe: stripe.webhook_endpoint
    environments: [preview]
    name: storefront-${ctx.slug}
    url: https://deploy-preview-${ctx.pr.number}--storefront.netlify.app
    enabled_events: [checkout.session.completed]
  - id: env
    adapter: netlify
    op: env
    environments: [preview]
    values:
      DATABASE_URL: { from: login.connection_string }
      STRIPE_WEBHOOK_SECRET: { from: payments.secret }
