name: A created resource that is now only kept is deleted, and any drift is reported
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours, SAME: ours } }]
steps:
  - open: feat
  - push: true
    plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: { keep: true }, SAME: { keep: true } } }]
    expect: { status: complete, writes: 0 }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - push: true
    expect: { status: complete, lines: { env: unchanged }, writes: 0 }
  - close: true
    expect:
      {
        status: complete,
        managed: 0,
        vercel: { MODE@preview/feat: null },
        lines: { env: { status: destroyed, notes: { changedOutside: "Vercel variable MODE (preview, branch feat)" } } },
        comment: [CHANGED_OUTSIDE, MODE],
      }
