name: A line that needs a key that Supabase withholds fails with the refusal instead of waiting
rules: [I1]
secrets: { SUPABASE_ACCESS_TOKEN: canary-supabase-5c1a, PASSWORD_PREFIX: sbpass_, KEY_PREFIX: sb_secret_ }
plan:
  version: 1
  providers: { supabase: { project: abcdefghijklmnopqrst }, vercel: { project: storefront } }
  changes:
    - { id: db, adapter: supabase, op: branch, name: feat }
    - { id: env, adapter: vercel, op: env, values: { BACKEND_KEY: { from: db.secret_key } } }
settings: { supabase: { scopedToken: true } }
steps:
  - open: feat
    expect:
      status: failed
      lines: { env: { status: blocked, code: OUTPUT_UNAVAILABLE, says: "403" } }
      comment: classic token
