name: A removal lists what it keeps, and is planned again if an approved deletion can no longer happen
rules: [I14]
policy:
  version: 1
  environments:
    production:
      http_hosts: [api.hooks.example]
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
plan:
  version: 1
  providers:
    http:
      hooks: { base_url: https://api.hooks.example/v1, auth: { bearer_env: HOOKS_TOKEN } }
  changes:
    - id: kept
      adapter: http
      op: resource
      api: hooks
      find: { path: /webhooks, list_path: /items, match: { name: kept } }
      read: { path: "/webhooks/{id}" }
      create: { path: /webhooks }
      fields: { url: https://shop.example/hook }
      destroy: keep
    - id: renamed
      adapter: http
      op: resource
      api: hooks
      find: { path: /webhooks, list_path: /items, match: { name: renamed } }
      read: { path: "/webhooks/{id}" }
      create: { path: /webhooks }
      fields: { url: https://shop.example/hook }
    - id: deleted
      adapter: http
      op: resource
      api: hooks
      depends_on: [renamed]
      find: { path: /webhooks, list_path: /items, match: { name: deleted } }
      read: { path: "/webhooks/{id}" }
      create: { path: /webhooks }
      fields: { url: https://shop.example/hook }
steps:
  - main: true
    expect: { status: awaiting }
  - command: approve $digest
    as: robin
    expect: { status: complete, managed: 3 }
  - command: destroy --env production --branch main
    as: kim
    expect:
      status: awaiting
      lines: { kept: { status: unchanged, notes: { leaves: "~destroy: keep" } }, renamed: delete, deleted: delete }
  - command: approve $digest
    as: robin
    meanwhile:
      at: DELETE /api.hooks.example/v1/webhooks/*
      do:
        - edit: [{ rest.set: { in: /api.hooks.example/v1/webhooks, name: renamed, body: { name: theirs } } }]
    expect:
      status: complete
      stops: [{ step: renamed, cause: drift }]
      managed: 0
      rest:
        { /api.hooks.example/v1/webhooks/kept: { name: kept }, /api.hooks.example/v1/webhooks/theirs: { name: theirs } }
    except: { untouched: "both are forgotten, and stay" }
