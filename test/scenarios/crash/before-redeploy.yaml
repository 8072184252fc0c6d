name: A crash between creating and recording variables does not lose the redeploy
rules: [P8, P4]
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }]
steps:
  - open: feat
    fault: { of: provider.fetch, line: env, after: 1, is: after }
    expect:
      status: complete
      lines: { env: { status: applied, notes: { redeployed: "true" } } }
      writes: ["POST /**/env", "POST /**/deployments"]
