name: A replaced resource is adopted by reconcile and survives a destroy
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: one } }
steps:
  - open: feat
  - edit:
      - { vercel.recreate: { key: APP_MODE, branch: feat } }
      - { vercel.set: { key: APP_MODE, branch: feat, value: theirs } }
  - command: apply --reconcile
    expect: { exit: 0, ledger: { env: ["adopted env:preview:feat:APP_MODE"] }, vercel: { APP_MODE@preview/feat: one } }
  - close: true
    expect: { kind: destroy, status: complete, vercel: { APP_MODE@preview/feat: "*" } }
