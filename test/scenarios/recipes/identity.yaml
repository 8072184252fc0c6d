name: A recipe edit that would re-identify a resource blocks the line until it gets a new id
rules: [I3, I5]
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
    plan:
      version: 1
      providers: { http: { uptime: *api } }
      changes: [{ id: check, adapter: http, op: resource, api: uptime, <<: *http }]
    expect: { status: complete, writes: 1 }
  - push: true
    plan: [{ id: check, recipe: uptime.check }]
    expect: { status: complete, writes: 0 }
  - recipes:
      uptime:
        api: *api
        ops:
          check:
            kind: resource
            http: { <<: *http, find: { path: /checks, list_path: /items, next: /next, match: { name: shop } } }
  - push: true
    expect: { status: complete, writes: 0 }
  - recipes:
      uptime:
        api: { <<: *api, base_url: https://api.uptime.example/v2 }
        ops: { check: { kind: resource, http: *http } }
  - push: true
    expect:
      status: failed
      lines: { check: { status: blocked, code: PARAM_INVALID, says: [recipe uptime.check has changed] } }
      writes: 0
  - recipes:
      uptime:
        api: *api
        ops:
          check:
            kind: resource
            http: { <<: *http, find: { path: /checks, list_path: /items, match: { name: store } } }
  - push: true
    expect:
      status: failed
      lines: { check: { status: blocked, code: PARAM_INVALID, says: [recipe uptime.check has changed] } }
      writes: 0
  - push: true
    expect:
      status: failed
      lines: { check: { status: blocked, code: PARAM_INVALID, says: [recipe uptime.check has changed] } }
      writes: 0
  - push: true
    plan: [{ id: renamed, recipe: uptime.check }]
    expect: { status: complete, writes: [POST /api.uptime.example/checks], managed: 2 }
