name: A slow approved create runs once and needs no second approval
rules: [P7]
policy:
  version: 1
  environments:
    production:
      { http_hosts: [api.hooks.example], approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
settings: { rest: { readyMs: 20000 } }
plan:
  version: 1
  providers:
    http:
      hooks: { base_url: https://api.hooks.example/v1, auth: { bearer_env: HOOKS_TOKEN } }
  changes:
    - id: hook
      adapter: http
      op: resource
      api: hooks
      environments: [production]
      find: { path: /webhooks, list_path: /items, match: { name: main } }
      read: { path: "/webhooks/{id}" }
      create: { method: POST, path: /webhooks, body: { signing: { secret: env://HOOKS_SIGNING } } }
      fields: { url: https://ours.example }
      ready: { match: { status: ready } }
      outputs: { state: /status }
steps:
  - main: true
    expect: { status: awaiting, writes: 0 }
  - command: approve $digest
    as: robin
    expect:
      status: complete
      round: 1
      lines: { hook: { status: applied, outputs: { state: ready } } }
      writes: [POST /api.hooks.example/v1/webhooks]
