# Each preview gets a Postgres branch, and Auth0 allows its exact URL instead of a wildcard.
version: 1
rollback: restore
providers:
  neon: { project: calm-river-12345678 }
  vercel: { project: storefront }
  http:
    auth0: { base_url: https://shop.us.auth0.com/api/v2 }
changes:
  - { id: db, adapter: neon, op: branch, environments: [preview] }
  - id: env
    adapter: vercel
    op: env
    environments: [preview]
    values:
      DATABASE_URL: { from: db.pooled_connection_string }
      DIRECT_URL: { from: db.direct_connection_string }
  # The branch's URL is the same for every push. With preview_url, each push would add to Auth0's limited lists.
  - id: callback
    recipe: auth0.callback_url
    environments: [preview]
    client_id: my-client
    url: "${lines.env.branch_url}/auth/callback"
  - id: logout
    recipe: auth0.logout_url
    environments: [preview]
    client_id: my-client
    url: { from: env.branch_url }
