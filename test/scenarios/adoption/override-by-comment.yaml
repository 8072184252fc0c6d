name: An adopt comment overrides the refusal, and an unknown line gets a reply
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - edit: [{ vercel.add: { key: MODE, branch: feat, value: theirs } }]
  - open: feat
    expect: { status: failed }
  - comment: /lockkeeper adopt evn
    expect: { writes: 0, comment: ["Available lines", env, USAGE] }
  - comment: /lockkeeper adopt env
    expect: { status: complete, vercel: { MODE@preview/feat: ours } }
