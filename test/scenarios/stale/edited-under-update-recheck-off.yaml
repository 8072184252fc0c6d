name: Drift in a value that the plan updates blocks the line without a new approval request (recheck off)
rules: [I7, I12]
policy:
  version: 1
  environments:
    production:
      recheck: false
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: one } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://one.acme.example/, depends_on: [env] }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    plan:
      - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: two } }
      - { id: cb, adapter: clerk, op: redirect_allow, url: https://one.acme.example/, depends_on: [env] }
    expect: { status: awaiting, lines: { env: update, cb: unchanged } }
  - edit: [{ vercel.set: { key: APP_MODE, target: production, value: by hand } }]
  - command: approve $digest
    as: robin
    expect:
      exit: 1
      status: failed
      writes: 0
      questions: 1
      vercel: { APP_MODE@production: by hand }
      lines: { env: { code: DRIFT_CHANGED } }
      stale: ['{"step":"env","cause":"drift","approved":"#2","replanned":null,"differs":null}']
