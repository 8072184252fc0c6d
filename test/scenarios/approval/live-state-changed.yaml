name: A plan is not applied if live state changed after approval, and the stop is recorded
rules: [I12]
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: one } }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    plan:
      - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: two } }
    expect: { status: awaiting, lines: { env: update } }
  - edit: [{ vercel.set: { key: APP_MODE, target: production, value: by hand } }]
  - command: approve $digest
    as: robin
    expect:
      {
        exit: 1,
        status: failed,
        lines: { env: { status: blocked, code: DRIFT_CHANGED } },
        stops: [{ step: env, cause: drift }],
        writes: 0,
        vercel: { APP_MODE@production: by hand },
      }
