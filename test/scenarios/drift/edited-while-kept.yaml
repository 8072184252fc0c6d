name: A value that drifted while kept blocks the line when it is managed again
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - open: feat
  - push: true
    plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: { keep: true } } }]
    expect: { status: complete, lines: { env: unchanged }, writes: 0 }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - push: true
    expect: { status: complete, lines: { env: unchanged }, drift: [], writes: 0 }
  - push: true
    plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours again } }]
    expect:
      status: failed
      lines: { env: { status: blocked, code: DRIFT_CHANGED } }
      vercel: { MODE@preview/feat: by-hand }
      writes: 0
  - command: reconcile env
    expect: { exit: 0, status: complete, vercel: { MODE@preview/feat: ours again } }
