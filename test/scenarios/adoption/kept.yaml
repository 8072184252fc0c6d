name: A kept value is adopted unchanged, may drift and survives a destroy
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: { keep: true } } }]
steps:
  - edit: [{ vercel.add: { key: MODE, branch: feat, value: theirs } }]
  - open: feat
    expect:
      { status: complete, lines: { env: unchanged }, ledger: { env: ["adopted env:preview:feat:MODE"] }, writes: 0 }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: edited } }]
  - push: true
    expect: { status: complete, lines: { env: unchanged }, drift: [], writes: 0 }
  - push: true
    plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
    expect: { status: failed, lines: { env: { code: ADOPT_REQUIRED } }, vercel: { MODE@preview/feat: edited } }
  - command: adopt env
    expect: { exit: 0, status: complete, lines: { env: applied }, vercel: { MODE@preview/feat: ours } }
  - close: true
    expect: { status: complete, vercel: { MODE@preview/feat: edited }, kept: ["~original value restored"] }
