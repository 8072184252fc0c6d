name: An installation refuses CLI-backed secret sources and suggests an alternative
rules: [R1.32]
policy: { version: 1, environments: { preview: { secrets: ["op://*"] } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { A: { secret: op://vault/item/field } } }
steps:
  - open: feat
    expect: { status: failed, lines: { env: { status: blocked, code: SECRET_UNRESOLVED, says: ["works only in local runs", "env://NAME", "aws-sm://"] } } }
