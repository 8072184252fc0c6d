name: A destroy keeps and reports an adopted resource that has drifted
rules: [I5]
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - edit: [{ vercel.add: { key: MODE, branch: feat, value: theirs } }]
  - open: feat
  - command: adopt env
    expect: { exit: 0 }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: edited } }]
  - close: true
    expect:
      status: complete
      managed: 0
      kept: ["~changed outside Lockkeeper, left unchanged"]
      vercel: { MODE@preview/feat: edited }
      comment: [changed outside]
