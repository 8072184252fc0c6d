name: A Supabase redirect is written again if overwritten, and an adopted one stays
rules: [I5, P4]
secrets: { SUPABASE_ACCESS_TOKEN: canary-supabase-5c1a, PASSWORD_PREFIX: sbpass_, KEY_PREFIX: sb_secret_ }
plan:
  version: 1
  providers: { supabase: { project: abcdefghijklmnopqrst } }
  changes:
    - { id: old, adapter: supabase, op: auth_redirect, url: https://old.example }
    - { id: new, adapter: supabase, op: auth_redirect, url: https://new.example, depends_on: [old] }
world: [{ supabase.redirects: { list: https://old.example } }]
steps:
  - open: feat
    meanwhile: { at: GET /**/auth, after: 6, do: [{ edit: [{ supabase.redirects: { list: https://old.example } }] }] }
    expect: { status: complete, lines: { old: unchanged, new: applied }, writes: 2 }
  - close: true
    expect: { status: complete, writes: 1, kept: [~old.example] }
