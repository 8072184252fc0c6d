name: A Supabase branch keeps the size that it was created with, and a changed size warns
secrets: { SUPABASE_ACCESS_TOKEN: canary-supabase-5d1c }
settings: { supabase: { provisionMs: 0 } }
plan:
  version: 1
  providers: &providers { supabase: { project: abcdefghijklmnopqrst } }
  changes: [{ id: db, adapter: supabase, op: branch, size: micro, git_branch: "${ctx.git.branch}" }]
steps:
  - open: feat
    expect: { status: complete, warnings: [], lines: { db: { changes: [micro, feat] } } }
  - push: true
    plan:
      {
        version: 1,
        providers: *providers,
        changes: [{ id: db, adapter: supabase, op: branch, size: small, git_branch: feat }],
      }
    expect: { status: complete, writes: [], warnings: [{ code: PARAM_IGNORED, says: [size, "!git_branch"] }] }
