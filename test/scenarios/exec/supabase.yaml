name: exec explains a paused Supabase branch and refuses a persistent one
secrets: { SUPABASE_ACCESS_TOKEN: canary-supabase-5c1a, PASSWORD_PREFIX: sbpass_, KEY_PREFIX: sb_secret_ }
plan:
  version: 1
  providers: { supabase: { project: abcdefghijklmnopqrst } }
  changes: [{ id: db, adapter: supabase, op: branch, name: feat }]
steps:
  - open: feat
  - command: exec --with URL=db.session_connection_string --with KEY=db.secret_key -- psql
    expect: { exit: 0, says: "psql got URL: a URL with a password" }
  - edit: [{ supabase.update: { branch: feat, paused: true } }]
  - command: exec --with URL=db.session_connection_string -- psql
    expect: { problem: { code: OUTPUT_UNAVAILABLE, says: paused } }
  - edit: [{ supabase.update: { branch: feat, paused: false, persistent: true } }]
  - command: exec --with KEY=db.secret_key -- psql
    expect: { problem: { code: PRODUCTION_OUTPUT, says: feat is persistent } }
