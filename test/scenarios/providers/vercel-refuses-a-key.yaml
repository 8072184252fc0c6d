name: A variable refused by Vercel is reported, and the accepted ones are rolled back
settings: { vercel: { refuseKeys: [BAD] } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { GOOD: one, BAD: two } }
steps:
  - open: feat
    expect: { status: failed, lines: { env: { status: failed, code: PROVIDER_INVALID, says: BAD } }, vercel: {} }
