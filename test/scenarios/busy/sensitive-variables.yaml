name: Sensitive variables written before Vercel became busy are not taken for outside edits
settings: { vercel: { updateMs: 150000 } }
plan: [{ id: env, adapter: vercel, op: env, sensitive: true, values: { A: first-a, B: first-b } }]
steps:
  - open: feat
  - push: true
    plan: [{ id: env, adapter: vercel, op: env, sensitive: true, values: { A: second-a, B: second-b, C: second-c } }]
    expect:
      { status: complete, vercel: { A@preview/feat: second-a, B@preview/feat: second-b, C@preview/feat: second-c } }
