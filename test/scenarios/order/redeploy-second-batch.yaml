name: A line that writes its own project's deployment output causes a second redeploy
rules: [P8]
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }
  - { id: self, adapter: vercel, op: env, branch: feat, values: { APP_URL: { from: env.branch_url } } }
steps:
  - open: feat
    expect:
      status: partial
      lines: { env: applied, self: { status: waiting, waitingOn: env, waitingFor: deploy } }
      writes: ["POST /**/env", "POST /**/deployments"]
  - deployment: READY
    expect:
      status: complete
      lines: { env: unchanged, self: { status: applied, notes: { redeployed: "true" } } }
      writes: ["POST /**/env", "POST /**/deployments"]
      vercel: { APP_URL@preview/feat: "https://storefront-git-feat-acme.vercel.app" }
  - deployment: READY
    expect: { writes: 0 }
