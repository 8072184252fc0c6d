name: Reports name a line's recipe and its parameters
rules: [I4]
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.cloudflare.com] }
secrets: { CLOUDFLARE_API_TOKEN: canary-cloudflare-6b8d }
plan:
  - { id: dns, recipe: cloudflare.dns_cname, zone_id: shop, name: a.example.com, target: b.example.com }
steps:
  - open: feat
    expect:
      comment: [cloudflare.dns_cname, "`target`"]
      lines: { dns: { changes: ['"path":"content"', '"param":"target"'] } }
  - command: plan
    expect: { says: dns  cloudflare.dns_cname }
