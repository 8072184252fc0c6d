name: An externally recreated resource is reported as replaced
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: one } }
steps:
  - open: feat
  - edit:
      - { vercel.recreate: { key: APP_MODE, branch: feat } }
      - { vercel.set: { key: APP_MODE, branch: feat, value: theirs } }
  - push: true
    expect:
      status: failed
      lines: { env: { status: blocked, code: DRIFT_CHANGED } }
      drift: [{ kind: changed, replaced: true }]
      vercel: { APP_MODE@preview/feat: theirs }
