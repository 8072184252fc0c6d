name: A resource that was adopted, written and then kept is restored to its original value
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - edit: [{ vercel.add: { key: MODE, branch: feat, value: theirs, type: plain } }]
  - open: feat
  - command: adopt env
    expect: { exit: 0 }
  - push: true
    plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: { keep: true } } }]
    expect: { status: complete, lines: { env: unchanged }, writes: 0 }
  - push: true
    expect: { status: complete, lines: { env: unchanged }, writes: 0 }
  - close: true
    expect: { status: complete, vercel: { MODE@preview/feat: theirs }, kept: ["~original value restored"] }
