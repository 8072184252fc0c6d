name: A destroy reports every restored original value even after a crash
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours, TWO: ours } }]
steps:
  - edit:
      - { vercel.add: { key: MODE, branch: feat, value: theirs, type: plain } }
      - { vercel.add: { key: TWO, branch: feat, value: theirs2, type: plain } }
  - open: feat
  - command: adopt env
  - close: true
    fault: { of: provider.fetch, line: env, after: 3, is: after }
    expect: { status: complete, vercel: { MODE@preview/feat: theirs, TWO@preview/feat: theirs2 }, kept: ["*", "*"] }
