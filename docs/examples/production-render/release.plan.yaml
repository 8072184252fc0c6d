# A production service's database password, DNS record and uptime check, written only after approval.
version: 1
rollback: restore
providers:
  planetscale: { organization: acme, database: storefront }
changes:
  - id: login
    adapter: planetscale
    op: password
    environments: [production]
    branch: main
    name: api
    role: readwriter
  # Takes effect with the service's next deploy.
  - id: db-url
    recipe: render.env_var
    environments: [production]
    service_id: srv-api
    key: DATABASE_URL
    value: { from: login.connection_string }
  - id: dns
    recipe: cloudflare.dns_cname
    environments: [production]
    zone_id: my-zone
    name: api.example.com
    target: acme-api.onrender.com
  - id: uptime
    recipe: datadog.synthetic_api_test
    environments: [production]
    name: API health
    url: https://${lines.dns.hostname}/health
    locations: ["aws:eu-central-1"]
