name: A secret too short to be masked is warned about
secrets: { PIN: abc }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { PIN: { secret: env://PIN } } }
steps:
  - open: feat
    expect: { status: complete, warnings: [{ code: SECRET_SHORT, says: PIN }] }
