name: A recipe cannot reach a host that policy does not allow
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.uptime.example] }
plan:
  - { id: login, recipe: workos.redirect_uri, uri: https://shop.example/callback }
steps:
  - open: feat
    expect: { status: failed, problem: { code: POLICY_DENIED }, writes: 0 }
