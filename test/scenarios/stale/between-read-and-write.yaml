name: A change between a line's last read and its write is overwritten, because providers cannot be fenced
rules: [I12]
policy:
  version: 1
  environments:
    production:
      recheck: true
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
  - command: approve $digest
    as: robin
    meanwhile:
      at: PATCH /**/env/*
      do: [{ edit: [{ vercel.set: { key: APP_MODE, target: production, value: by hand } }] }]
    expect:
      exit: 0
      status: complete
      writes: ["PATCH /**/env/*", POST /v13/deployments]
      questions: 1
      stale: []
      vercel: { APP_MODE@production: two }
