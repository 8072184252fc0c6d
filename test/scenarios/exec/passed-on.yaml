name: exec refuses a production credential that passes through a joined text, stacks or an HTTP line
policy:
  version: 1
  environments:
    preview: { stacks: {}, http_hosts: [api.hooks.example] }
    production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] }
secrets: { HOOKS_TOKEN: canary-of-the-hooks-71 }
plan:
  version: 1
  providers:
    neon: { project: calm-river-12345678 }
    http: { hooks: { base_url: https://api.hooks.example/v1, auth: { bearer_env: HOOKS_TOKEN } } }
  changes:
    - { id: live, adapter: neon, op: branch, name: main }
    - { id: db, adapter: neon, op: branch, name: feat }
    - id: first
      adapter: terraform
      op: root
      path: infra/first
      variables: { a: "${lines.live.connection_string}&x=1" }
      outputs: [a]
    - {
        id: second,
        adapter: terraform,
        op: root,
        path: infra/second,
        variables: { a: { from: first.a } },
        outputs: [a],
      }
    - id: own
      adapter: terraform
      op: root
      path: infra/own
      variables: { a: { from: db.connection_string }, b: { from: live.host } }
      outputs: [a]
      depends_on: [first]
    - &hook
      id: echo
      adapter: http
      op: resource
      api: hooks
      find: { path: /webhooks, list_path: /items, next: /next, match: { name: echo } }
      read: { path: "/webhooks/{id}" }
      create: { method: POST, path: /webhooks }
      fields: { url: { from: live.connection_string } }
      outputs: { url: /url }
    - <<: *hook
      id: found
      find: { path: /webhooks, list_path: /items, next: /next, match: { name: found } }
      fields: { url: theirs }
      outputs: { key: { path: /key, sensitive: true } }
    - <<: *hook
      id: made
      find: { path: /webhooks, list_path: /items, next: /next, match: { name: made } }
      fields: { url: { from: db.connection_string } }
world: [{ rest.add: { path: /api.hooks.example/v1/webhooks, body: { name: found, url: theirs, key: their-key-5521 } } }]
steps:
  - open: feat
    expect: { status: complete }
  - command: exec --with URL=second.a -- psql
    expect: { problem: { code: PRODUCTION_OUTPUT, says: "second.a, which may contain live.connection_string" } }
  - command: exec --with URL=echo.url -- psql
    expect: { problem: { code: PRODUCTION_OUTPUT, says: "echo.url, which may contain live.connection_string" } }
  - command: exec --with KEY=found.key -- psql
    expect: { problem: { code: PRODUCTION_OUTPUT, says: cannot tell } }
  - command: exec --with A=own.a --with B=made.url -- psql
    expect: { exit: 0, says: ["psql got A: a URL with a password", "psql got B: a URL with a password"] }
