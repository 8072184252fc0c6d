name: A configured status means the object is gone, also in a destroy without a plan
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.hooks.example, api.login.example] }
    production: { http_hosts: [api.hooks.example, api.login.example] }
settings: { rest: { goneStatus: 400 } }
plan:
  version: 1
  providers:
    http:
      hooks: { base_url: https://api.hooks.example/v1, auth: { bearer_env: HOOKS_TOKEN } }
      login: { base_url: https://api.login.example, auth: { header: X-Api-Key, value_env: LOGIN_APIKEY } }
  changes:
    - id: note
      adapter: http
      op: resource
      api: hooks
      read: { path: "/notes/${ctx.scope}" }
      create: { method: PUT, path: "/notes/${ctx.scope}" }
      fields: { text: hello }
      gone_status: [400]
steps:
  - open: feat
    expect: { status: complete, ledger: { note: [lockkeeper /notes/pr-1] } }
  - edit: [{ rest.delete: { path: /api.hooks.example/v1/notes/pr-1 } }]
  - push: true
    expect:
      status: complete
      drift: [{ kind: missing, line: note }]
      rest: { /api.hooks.example/v1/notes/pr-1: { text: hello } }
  - edit: [{ rest.delete: { path: /api.hooks.example/v1/notes/pr-1 } }]
  - close: true
    plan: none
    expect: { status: complete, rest: {}, warnings: [{ code: PROVIDER_NOT_FOUND, says: deleted nothing }] }
