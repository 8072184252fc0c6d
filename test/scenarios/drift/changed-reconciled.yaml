name: Reconciling one line does not reconcile another
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: preview } }
  - { id: other, adapter: vercel, op: env, branch: feat, values: { LEVEL: low } }
steps:
  - open: feat
  - edit:
      - { vercel.set: { key: MODE, branch: feat, value: by-hand } }
      - { vercel.set: { key: LEVEL, branch: feat, value: high } }
  - command: reconcile env
    expect:
      exit: 1
      status: failed
      lines: { other: { status: blocked, code: DRIFT_CHANGED } }
      vercel: { LEVEL@preview/feat: high }
  - edit: [{ vercel.set: { key: LEVEL, branch: feat, value: low } }]
  - command: reconcile env
    expect:
      exit: 0
      status: complete
      vercel: { MODE@preview/feat: preview, LEVEL@preview/feat: low }
