name: Overwriting a kept value requires an adoption override or an approval
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: { keep: true } } }]
steps:
  - edit:
      - { vercel.add: { key: MODE, branch: feat, value: theirs, type: plain } }
      - { vercel.add: { key: LIVE, target: production, value: theirs, type: plain } }
  - open: feat
    expect: { status: complete }
  - push: true
    plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
    expect:
      status: failed
      lines: { env: { status: blocked, code: ADOPT_REQUIRED, says: [has never been written by Lockkeeper] } }
      vercel: { MODE@preview/feat: theirs }
      writes: 0
  - command: apply --reconcile
    expect: { exit: 1, lines: { env: { code: ADOPT_REQUIRED } }, writes: 0 }
  - main: true
    plan: [{ id: live, adapter: vercel, op: env, values: { LIVE: { keep: true } } }]
    expect: { status: complete, lines: { live: unchanged } }
  - main: true
    plan: [{ id: live, adapter: vercel, op: env, values: { LIVE: ours } }]
    expect: { status: awaiting, lines: { live: { status: adopt } }, writes: 0 }
