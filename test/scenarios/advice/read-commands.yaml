name: Read commands complete the advice of a run in another scope
plan:
  - { id: env, adapter: vercel, op: env, values: { MODE: one } }
steps:
  - open: feat
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by hand } }]
  - push: true
    expect: { lines: { env: { code: DRIFT_CHANGED } } }
  - on: main
    command: receipt $run
    expect: { says: lockkeeper drift reconcile env --pr 1 --installation lockkeeper }
  - command: show --pr 1
  - command: runs
  - command: log $run
