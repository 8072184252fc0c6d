name: Recipes come from the default branch, and destroy works without them
rules: [I8]
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.uptime.example] }
plan:
  - { id: check, recipe: uptime.check }
steps:
  - recipes:
      uptime:
        api: &api { base_url: https://api.uptime.example, auth: { bearer_env: HOOKS_TOKEN } }
        ops:
          check:
            kind: resource
            http: &http
              find: { path: /checks, list_path: /items, match: { name: shop } }
              read: { path: "/checks/{id}" }
              create: { path: /checks }
              update: { method: PATCH }
              fields: { interval: 60 }
  - open: feat
    files: { lockkeeper-recipes/uptime.yaml: "not: a recipe" }
    expect: { status: complete, rest: { /api.uptime.example/checks/shop: { interval: 60 } } }
  - recipes:
      { uptime: { api: *api, ops: { check: { kind: resource, http: { <<: *http, fields: { interval: 30 } } } } } }
  - push: true
    expect: { status: complete, writes: ["PATCH /api.uptime.example/checks/*"] }
  - recipes: { uptime: null }
  - push: true
    expect: { status: failed, problem: { code: PARAM_INVALID }, writes: 0 }
  - close: true
    expect: { status: complete, managed: 0, writes: ["DELETE /api.uptime.example/checks/*"] }
