name: A paused Supabase branch is named by plans and applies
rules: [I1]
secrets: { SUPABASE_ACCESS_TOKEN: canary-supabase-5c1a, PASSWORD_PREFIX: sbpass_, KEY_PREFIX: sb_secret_ }
plan:
  version: 1
  providers: { supabase: { project: abcdefghijklmnopqrst }, vercel: { project: storefront } }
  changes:
    - { id: db, adapter: supabase, op: branch, name: feat }
    - { id: env, adapter: vercel, op: env, values: { DIRECT_URL: { from: db.session_connection_string } } }
steps:
  - open: feat
    expect: { status: complete, warnings: [] }
  - edit: [{ supabase.update: { branch: feat, paused: true } }]
  - command: plan
    expect:
      warnings: [{ code: RESOURCE_NOT_READY, says: paused }]
      lines: { env: { code: OUTPUT_UNAVAILABLE, says: paused } }
  - push: true
    expect: { status: failed, writes: 0, lines: { db: unchanged, env: { code: OUTPUT_UNAVAILABLE, says: paused } } }
  - edit: [{ supabase.update: { branch: feat, paused: false } }]
  - push: true
    expect: { status: complete, warnings: [] }
