name: A deleted Supabase branch is recreated, and a persistent or renamed one is not deleted
rules: [I5]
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
  - edit: [{ supabase.delete: { branch: feat } }]
  - command: plan
    expect: { drift: [{ kind: missing, key: "branch:feat" }] }
  - push: true
    expect: { status: complete, lines: { db: applied, login: applied } }
  - edit: [{ supabase.update: { branch: feat, persistent: true } }]
  - close: true
    expect: { lines: { db: { code: DESTROY_FAILED, says: persistent } }, writes: [PATCH /**/auth] }
  - edit: [{ supabase.update: { branch: feat, name: staging } }]
  - command: destroy
    expect: { status: complete, writes: 0 }
