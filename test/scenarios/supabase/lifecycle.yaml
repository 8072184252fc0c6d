name: A Supabase branch and its redirect are created once and removed on close
rules: [I1, I10, P4]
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
steps:
  - open: feat
    twice: true
    expect: { status: complete, writes: [POST /**/branches, PATCH /**/auth] }
  - close: true
    expect: { status: complete, writes: [PATCH /**/auth, DELETE /branches/*] }
