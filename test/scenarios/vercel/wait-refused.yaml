name: A wait for a build ends when Vercel refuses to report on it
rules: [P8]
plan:
  - { id: env, adapter: vercel, op: env, values: { A: one } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: { from: env.branch_url } }
steps:
  - open: feat
    expect: { lines: { cb: waiting } }
  - schedule: 15
    chaos: [{ provider: vercel, on: GET /v7/deployments, fail: { status: 403 }, times: 20 }]
    expect: { status: failed, lines: { cb: { says: "403" } } }
