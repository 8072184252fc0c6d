name: A secret store that is not configured blocks the line and names the missing setting
policy: { version: 1, environments: { preview: { secrets: ["op://*"] } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { A: { secret: op://vault/item/field } } }
steps:
  - open: feat
    expect:
      status: failed
      lines:
        env:
          status: blocked
          code: SECRET_UNRESOLVED
          says: ["not configured", "lockkeeper/preview/LOCKKEEPER_OP_CONNECT_HOST"]
