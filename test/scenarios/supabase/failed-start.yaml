name: A Supabase branch that fails to start, or whose response is lost, is rolled back
rules: [I2, P4]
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
settings: { supabase: { outcome: INIT_FAILED } }
steps:
  - open: feat
    expect: { status: failed, comment: INIT_FAILED, writes: [POST /**/branches, DELETE /branches/*] }
  - push: true
    chaos: [{ provider: supabase, drop: true }]
    expect: { status: failed, writes: [POST /**/branches, DELETE /branches/*] }
