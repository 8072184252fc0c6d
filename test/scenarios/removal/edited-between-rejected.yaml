name: A partial removal that is then rejected keeps the rest and reports what was deleted
rules: [I12, I6]
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: live } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://live.acme.example/, depends_on: [env] }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - command: destroy --env production --branch main
  - edit: [{ vercel.set: { key: APP_MODE, target: production, value: by hand } }]
  - command: approve $digest
    as: robin
    expect: { status: awaiting, stops: [{ step: env, cause: drift }], clerk: [] }
  - command: reject $digest
    as: robin
    expect:
      {
        exit: 0,
        kind: destroy,
        status: rejected,
        writes: 0,
        vercel: { APP_MODE@production: by hand },
        managed: 1,
        stops: [{ step: env }],
        says: "Destroy rejected, 1 resource still managed",
      }
