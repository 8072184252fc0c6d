name: After a lost response, the redeploy is looked up instead of started again
rules: [P8]
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }]
steps:
  - open: feat
    chaos: [{ provider: vercel, on: POST /**/deployments, drop: true }]
    expect:
      status: complete
      lines: { env: { status: applied, notes: { redeployed: "true" } } }
      writes: ["POST /**/env", "POST /**/deployments"]
