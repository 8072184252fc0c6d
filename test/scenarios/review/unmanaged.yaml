name: Unmanaged resources are one counted line, not drift
plan: [{ id: env, adapter: vercel, op: env, values: { MODE: one } }]
steps:
  - edit: [{ vercel.add: { key: THEIRS, target: preview, value: x } }]
  - open: feat
    expect:
      comment: ["unmanaged resources, left unchanged</summary>", "- `Vercel variable THEIRS", "!**Drift**"]
      check: { says: ["!**Drift**"] }
  - command: plan
    expect: { says: ["unmanaged resources, left unchanged. List: `lockkeeper plan --unmanaged", "!THEIRS", "!Drift:"] }
  - command: plan --unmanaged
    expect: { says: ["- Vercel variable THEIRS", "!Drift:"] }
