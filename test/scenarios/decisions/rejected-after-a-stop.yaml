name: A rejection keeps changes from an earlier round and suggests undo, which needs approval in production
rules: [I6, I7, P7]
plan:
  - { id: one, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
  - { id: two, adapter: vercel, op: env, target: production, values: { APP_MODE: live }, depends_on: [one] }
steps:
  - main: true
  - command: approve $digest
    as: robin
    meanwhile:
      at: POST /redirect_urls
      do: [{ edit: [{ vercel.add: { key: APP_MODE, target: production, value: theirs } }] }]
    expect:
      { status: awaiting, stops: [{ step: two, cause: drift, differs: true }], clerk: [https://one.acme.example/] }
  - command: reject $digest
    as: robin
    expect:
      exit: 0
      status: rejected
      writes: 0
      report: { stays: ["*"] }
      says: [1 resource already applied, "Already applied", "lockkeeper run undo"]
      clerk: [https://one.acme.example/]
  - command: undo $run --env production --branch main
    as: alex
    expect:
      { exit: 2, code: ENV_NOT_APPROVED, kind: prune, status: awaiting, writes: 0, clerk: [https://one.acme.example/] }
  - command: approve $digest
    as: robin
    expect:
      exit: 0
      status: complete
      kind: prune
      says: Undo removed 1 resource
      clerk: []
      vercel: { APP_MODE@production: theirs }
