# Each app has its own Neon project and Netlify site. Deploy Previews are public, so their databases hold no rows.
# Repeat the pair of lines for each further app.
version: 1
changes:
  - id: shop-db
    adapter: neon
    op: branch
    provider: { project: shop-12345678 }
    environments: [preview]
    schema_only: true
    expires_in_days: 14
  - id: shop
    adapter: netlify
    op: env
    provider: { site: acme-shop.netlify.app }
    environments: [preview]
    sensitive: [DATABASE_URL]
    cancel_early_build: true # the push's own build started without this value
    values:
      DATABASE_URL: { from: shop-db.pooled_connection_string }
  - id: blog-db
    adapter: neon
    op: branch
    provider: { project: blog-12345678 }
    environments: [preview]
    schema_only: true
    expires_in_days: 14
  - id: blog
    adapter: netlify
    op: env
    provider: { site: acme-blog.netlify.app }
    environments: [preview]
    sensitive: [DATABASE_URL]
    cancel_early_build: true # the push's own build started without this value
    values:
      DATABASE_URL: { from: blog-db.pooled_connection_string }
