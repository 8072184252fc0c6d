name: A drifted value blocks plan and apply, and the message gives the time
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: one } }
steps:
  - open: feat
    expect: { status: complete }
  - edit: [{ vercel.set: { key: APP_MODE, branch: feat, value: by hand } }]
  - command: plan
    expect:
      exit: 1
      lines: { env: { status: blocked, code: DRIFT_CHANGED } }
      drift: [{ kind: changed, line: env }]
      writes: 0
  - push: true
    expect:
      status: failed
      lines: { env: { status: blocked, code: DRIFT_CHANGED, says: [APP_MODE, outside] } }
      vercel: { APP_MODE@preview/feat: by hand }
      writes: 0
