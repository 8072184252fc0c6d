name: An approval does not cover a recipe that changed afterwards, even with the same effects
rules: [I7, I12]
policy:
  version: 1
  environments:
    preview:
      http_hosts: [api.uptime.example]
      protected: true
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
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
    expect: { status: awaiting }
  - recipes:
      uptime:
        { api: *api, ops: { check: { kind: resource, http: { <<: *http, delete: { path: "/everything/{id}" } } } } }
  - command: approve $digest
    as: robin
    expect:
      exit: 2
      code: ENV_NOT_APPROVED
      status: awaiting
      stops: [{ step: guard, cause: state }]
      comment: [A recipe changed]
      writes: 0
  - command: approve $digest
    as: robin
    expect: { status: complete, writes: 1 }
