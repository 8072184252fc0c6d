name: A change to a kept value does not make the plan stale (recheck off)
rules: [I3]
policy:
  version: 1
  environments:
    production:
      recheck: false
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
world: [{ vercel.add: { key: MENU, target: production, value: long } }]
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: one, MENU: { keep: true } } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://one.acme.example/, depends_on: [env] }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    plan:
      - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: two, MENU: { keep: true } } }
      - { id: cb, adapter: clerk, op: redirect_allow, url: https://one.acme.example/, depends_on: [env] }
    expect: { status: awaiting, lines: { env: update, cb: unchanged } }
  - edit: [{ vercel.set: { key: MENU, target: production, value: short } }]
  - command: approve $digest
    as: robin
    expect:
      exit: 0
      status: complete
      writes: ["PATCH /**/env/*", POST /v13/deployments]
      questions: 1
      stale: []
      vercel: { APP_MODE@production: two, MENU@production: short }
