name: A callback that uses the branch URL is not rewritten on each commit
rules: [I3]
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: "${lines.env.branch_url}/callback" }
steps:
  - open: feat
    expect: { status: partial }
  - deployment: READY
    expect:
      status: complete
      lines: { callback: applied }
      clerk: ["https://storefront-git-feat-acme.vercel.app/callback"]
  - push: true
    expect: { status: partial, lines: { callback: waiting } }
  - deployment: READY
    expect: { status: complete, lines: { callback: unchanged }, writes: 0, drift: [] }
