name: A crash after overwriting an adopted value preserves the original value
rules: [P4]
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - edit: [{ vercel.add: { key: MODE, branch: feat, value: theirs } }]
  - open: feat
  - command: adopt env
    fault: { of: provider.fetch, line: env, after: 1, is: after }
    expect:
      status: complete
      vercel: { MODE@preview/feat: ours }
      lines: { env: applied }
      writes: ["PATCH /**/env/*", "POST /**/deployments"]
  - close: true
    expect: { status: complete, vercel: { MODE@preview/feat: theirs } }
