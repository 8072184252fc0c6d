name: An override does not survive closing and reopening the pull request
rules: [I5]
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - edit: [{ vercel.add: { key: MODE, branch: feat, value: theirs } }]
  - open: feat
  - command: adopt env
    expect: { exit: 0 }
  - close: true
    expect: { status: complete, vercel: { MODE@preview/feat: theirs } }
  - reopen: true
    expect:
      { status: failed, lines: { env: { code: ADOPT_REQUIRED } }, writes: 0, vercel: { MODE@preview/feat: theirs } }
