name: keep on a resource that does not exist is refused
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { LEGACY: { keep: true } } }
steps:
  - open: feat
    expect: { status: failed, lines: { env: { code: PARAM_INVALID, says: LEGACY } }, writes: 0 }
