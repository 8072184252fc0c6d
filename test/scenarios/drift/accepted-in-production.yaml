name: In a protected environment, accepting drift requires an approver and appears in the approved plan
plan:
  - { id: env, adapter: vercel, op: env, values: { MODE: production } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://acme.example/one }
steps:
  - main: true
    expect: { status: awaiting }
  - command: approve $digest
    as: robin
    expect: { exit: 0, status: complete }
  - edit: [{ vercel.set: { key: MODE, target: production, value: by-hand } }]
  - command: accept env --env production --branch main --until 3d --reason measured
    as: robin
    expect:
      { exit: 0, status: complete, lines: { env: { status: unchanged, notes: { accepted: "~measured" } } }, writes: 0 }
  - main: true
    plan:
      - { id: env, adapter: vercel, op: env, values: { MODE: production } }
      - { id: callback, adapter: clerk, op: redirect_allow, url: https://acme.example/two }
    expect:
      status: awaiting
      lines: { env: { status: unchanged, notes: { accepted: "~measured" } }, callback: create }
      writes: 0
  - command: approve $digest
    as: robin
    expect: { exit: 0, status: complete, vercel: { MODE@production: by-hand } }
