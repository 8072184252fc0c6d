name: A lookup key moves only between a line's own prices, and a rollback moves it back
rules: [I3, I5]
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.stripe.com, api.cloudflare.com] }
secrets: { STRIPE_SECRET_KEY: canary-stripe-5d1e9c07ab, CLOUDFLARE_API_TOKEN: canary-cloudflare-5d1e9c07ab }
plan:
  - &price { id: price, recipe: stripe.price, lookup: team, product: prod_team, currency: eur, unit_amount: 900 }
steps:
  - open: feat
    expect: { status: complete, writes: 1 }
  - push: true
    plan:
      - { <<: *price, unit_amount: 1200 }
      - id: dns
        depends_on: [price]
        recipe: cloudflare.dns_cname
        zone_id: z
        name: a.example.com
        target: b.example.com
    chaos: [{ provider: rest, on: POST /**/dns_records, fail: { status: 400 }, times: 1 }]
    expect:
      status: failed
      lines: { price: rolled_back }
  - push: true
    plan: [*price]
    expect: { status: complete, lines: { price: unchanged }, writes: 0 }
  - push: true
    plan: [{ <<: *price, unit_amount: 1500 }]
    expect: { status: complete, writes: 1 }
  - push: true
    plan: [*price]
    expect: { status: complete, lines: { price: applied }, writes: [POST /api.stripe.com/v1/prices/price_1] }
  - open: other
    plan: [{ <<: *price, unit_amount: 100 }]
    expect:
      { writes: 0, lines: { price: { code: PROVIDER_CONFLICT, says: ["would take lookup_key `team` from price_1"] } } }
