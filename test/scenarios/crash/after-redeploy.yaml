name: A crash after starting a redeploy does not start a second one
rules: [P8]
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }]
steps:
  - open: feat
    fault: { of: provider.fetch, line: "redeploy:1", after: 3, is: after }
    expect:
      status: complete
      lines: { env: { status: applied, notes: { redeployed: "true" } } }
      writes: ["POST /**/env", "POST /**/deployments"]
