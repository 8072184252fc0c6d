name: A crash between updating and recording a variable does not lose the redeploy
rules: [P8, P4]
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: one } }]
steps:
  - open: feat
    expect: { status: complete }
  - push: true
    plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: two } }]
    fault: { of: provider.fetch, line: env, after: 1, is: after }
    expect:
      status: complete
      lines: { env: { status: applied, notes: { redeployed: "true" } } }
      writes: ["PATCH /**/env/*", "POST /**/deployments"]
