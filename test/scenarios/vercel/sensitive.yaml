name: Vercel variables made sensitive are written once, survive a crash and are removed
rules: [I1, I3]
secrets: { API_KEY: canary-first-5f1c9a }
plan: [{ id: env, adapter: vercel, op: env, values: { A: { secret: "env://API_KEY" } } }]
steps:
  - open: feat
  - push: true
    plan: [{ id: env, adapter: vercel, op: env, sensitive: true, values: { A: { secret: "env://API_KEY" }, B: two } }]
    fault: { of: provider.fetch, line: env, after: 3, is: after }
    expect: { status: complete }
  - push: true
    expect: { status: complete, writes: 0, drift: [] }
  - close: true
    expect: { status: complete, warnings: [], vercel: { A@preview/feat: null, B@preview/feat: null } }
