name: The warning that a removal found nothing survives a crash
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.hooks.example] }
    production: { http_hosts: [api.hooks.example] }
plan:
  version: 1
  providers:
    http:
      hooks: { base_url: https://api.hooks.example/v1, auth: { bearer_env: HOOKS_TOKEN } }
  changes:
    - id: note
      adapter: http
      op: resource
      api: hooks
      read: { path: "/notes/${ctx.scope}" }
      create: { method: PUT, path: "/notes/${ctx.scope}" }
      fields: { text: hello }
steps:
  - open: feat
    expect: { status: complete, ledger: { note: [lockkeeper /notes/pr-1] } }
  - edit: [{ rest.delete: { path: /api.hooks.example/v1/notes/pr-1 } }]
  - close: true
    plan: none
    fault: { of: table.write, after: 2, line: note, is: after }
    expect: { status: complete, rest: {}, warnings: [{ code: PROVIDER_NOT_FOUND, says: deleted nothing }] }
