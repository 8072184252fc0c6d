name: A replaced resource blocks its line, is adopted by reconcile and is restored by destroy
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: preview } }]
steps:
  - open: feat
  - edit: [{ vercel.delete: { key: MODE, branch: feat } }, { vercel.add: { key: MODE, branch: feat, value: theirs } }]
  - push: true
    expect:
      status: failed
      lines: { env: { status: blocked, code: DRIFT_CHANGED, says: [replaced outside] } }
      drift: [{ kind: changed, replaced: true }]
  - command: apply --reconcile
    expect: { exit: 0, vercel: { MODE@preview/feat: preview }, ledger: { env: ["adopted env:preview:feat:MODE"] } }
  - close: true
    expect: { status: complete, vercel: { MODE@preview/feat: theirs }, managed: 0 }
