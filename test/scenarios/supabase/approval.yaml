name: One approval covers a Supabase branch and its redirect, and failed migrations are a warning
rules: [P7]
secrets: { SUPABASE_ACCESS_TOKEN: canary-supabase-5c1a, PASSWORD_PREFIX: sbpass_, KEY_PREFIX: sb_secret_ }
plan:
  version: 1
  providers: { supabase: { project: abcdefghijklmnopqrst } }
  changes:
    - { id: db, adapter: supabase, op: branch, name: feat }
    - id: login
      adapter: supabase
      op: auth_redirect
      project: { from: db.project_ref }
      url: https://feat.example/**
settings: { supabase: { outcome: MIGRATIONS_FAILED } }
steps:
  - main: true
    expect: { status: awaiting, writes: 0 }
  - command: approve $digest
    as: robin
    expect: { status: complete, questions: 1, warnings: [{ says: MIGRATIONS_FAILED }] }
