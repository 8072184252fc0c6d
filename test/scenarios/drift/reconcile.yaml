name: With --reconcile the plan's value wins over an edit, and the line says so
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: one } }
steps:
  - open: feat
  - edit: [{ vercel.set: { key: APP_MODE, branch: feat, value: by hand } }]
  - command: apply --reconcile
    expect:
      {
        exit: 0,
        status: complete,
        lines: { env: { status: applied } },
        drift: [{ kind: changed, says: "restores the planned state" }],
        vercel: { APP_MODE@preview/feat: one },
      }
