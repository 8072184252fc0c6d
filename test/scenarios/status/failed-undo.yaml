name: Status does not call a run undone while its updates remain
policy:
  version: 1
  environments:
    production: { approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }], allow_self: true }
plan: [&env { id: env, adapter: vercel, op: env, target: production, values: { MODE: one } }]
steps:
  - main: true
  - { command: approve $digest, as: robin }
  - { main: true, plan: [{ <<: *env, values: { MODE: two } }] }
  - { command: approve $digest, as: robin }
  - { command: undo $run --restore, as: robin }
  - command: approve $digest
    as: robin
    chaos: [{ provider: vercel, on: [POST /**, PATCH /**], times: 50, fail: { status: 403 } }]
    expect: { exit: 1 }
  - command: status
    expect: { says: [The undo of run, failed at, 1 update not undone, "!was undone"] }
  - { main: true, plan: [{ <<: *env, values: { MODE: three, NEW: one } }] }
  - { command: approve $digest, as: robin }
  - { command: undo $run, as: robin }
  - { command: approve $digest, as: robin }
  - command: status
    expect: { says: [was undone at, apart from any updates] }
