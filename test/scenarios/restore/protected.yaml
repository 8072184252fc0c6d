name: A restore in production waits for approval, and leaves a value that was edited meanwhile
rules: [I1, I2]
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { A: old, B: old } }
steps:
  - main: true
  - command: approve $digest
    as: robin
  - main: true
    plan:
      - { id: env, adapter: vercel, op: env, target: production, values: { A: new, B: new } }
  - command: approve $digest
    as: robin
  - command: undo $run --restore
    as: kim
    expect:
      status: awaiting
      writes: 0
      lines: { env: { status: update, changes: [variable A, variable B, previous value] } }
  - edit: [{ vercel.set: { key: A, target: production, value: hotfix } }]
  - command: approve $digest
    as: robin
    expect:
      status: complete
      notUndone: [~variable A]
      vercel: { A@production: hotfix, B@production: old }
      writes: [PATCH /**/env/*, POST /**/deployments]
