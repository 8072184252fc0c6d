name: An adopted resource that was deleted is recreated as owned, and its original value is discarded
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - edit: [{ vercel.add: { key: MODE, branch: feat, value: theirs, type: plain } }]
  - open: feat
  - command: adopt env
    expect: { exit: 0 }
  - edit: [{ vercel.delete: { key: MODE, branch: feat } }]
  - command: plan
    expect: { exit: 0, drift: [{ kind: missing, says: [is discarded] }] }
  - push: true
    expect:
      status: complete
      drift: [{ kind: missing, says: [is discarded] }]
      comment: [is discarded]
      ledger: { env: ["lockkeeper env:preview:feat:MODE"] }
  - close: true
    expect: { status: complete, managed: 0, vercel: { MODE@preview/feat: null } }
