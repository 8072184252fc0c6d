name: A plan with a blocked line fails without an approval request
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { NEW: { secret: env://NOWHERE } } }
steps:
  - main: true
    expect: { status: failed, lines: { env: { code: SECRET_UNRESOLVED } }, writes: 0 }
