name: A resource that drifted after the request is not deleted without a new approval
rules: [I7, I12]
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: live } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://live.acme.example/, depends_on: [env] }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - command: destroy --env production --branch main
    expect: { exit: 2, lines: { env: delete, cb: delete } }
  - edit: [{ vercel.set: { key: APP_MODE, target: production, value: by hand } }]
  - command: approve $digest
    as: robin
    expect:
      exit: 2
      code: ENV_NOT_APPROVED
      status: awaiting
      stops: [{ step: env, cause: drift, differs: true }]
      lines: { env: { status: delete, notes: { edited: "~would still be deleted" } } }
      vercel: { APP_MODE@production: by hand }
      clerk: []
      says: ["Stopped because the approved plan was out of date"]
  - command: approve $digest
    as: robin
    expect: { exit: 0, status: complete, vercel: {}, managed: 0, warnings: [{ code: CHANGED_OUTSIDE, says: APP_MODE }] }
