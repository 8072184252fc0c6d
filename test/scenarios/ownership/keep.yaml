name: keep adopts what is live and never writes a value
world: [{ vercel.add: { key: LEGACY, branch: feat, value: theirs } }]
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { LEGACY: { keep: true } } }
steps:
  - open: feat
    expect:
      { status: complete, lines: { env: unchanged }, writes: 0, ledger: { env: ["adopted env:preview:feat:LEGACY"] } }
  - close: true
    expect: { kind: destroy, status: complete, vercel: { LEGACY@preview/feat: theirs } }
