name: An acceptance covers only the reported drift
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours, MORE: ours } }]
steps:
  - open: feat
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - push: true
    expect: { status: failed, lines: { env: { code: DRIFT_CHANGED } } }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: again } }]
  - command: accept env --until 5d --reason why
    expect:
      { exit: 1, lines: { env: { code: DRIFT_CHANGED, says: [differs from the drift that kim accepted] } }, writes: 0 }
  - command: accept env --until 5d --reason why
    expect:
      { exit: 0, status: complete, lines: { env: { status: unchanged, notes: { accepted: "~left unchanged until" } } } }
  - push: true
    expect: { status: complete, lines: { env: unchanged } }
  - edit: [{ vercel.set: { key: MORE, branch: feat, value: by-hand } }]
  - push: true
    expect: { status: failed, lines: { env: { code: DRIFT_CHANGED } }, writes: 0 }
  - edit: [{ vercel.set: { key: MORE, branch: feat, value: ours } }]
  - push: true
    expect: { status: complete, lines: { env: unchanged } }
  - edit: [{ vercel.recreate: { key: MODE, branch: feat } }, { vercel.set: { key: MODE, branch: feat, value: again } }]
  - push: true
    expect:
      { status: failed, lines: { env: { code: DRIFT_CHANGED } }, drift: [{ kind: changed, replaced: true }], writes: 0 }
