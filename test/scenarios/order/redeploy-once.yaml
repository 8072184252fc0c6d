name: Variables written after a build cause one redeploy of the commit
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { A: one, B: two, C: three } }
steps:
  - open: feat
    expect: { status: complete, writes: ["POST /**/env", "POST /**/deployments"] }
  - push: true
    expect: { status: complete, writes: 0 }
