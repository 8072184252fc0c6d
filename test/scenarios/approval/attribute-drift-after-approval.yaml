name: Drift between approval and write stops the line and causes one new request
rules: [I7, I12]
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
  - command: approve $digest
    as: robin
    meanwhile:
      at: PATCH /**/env/*
      do: [{ edit: [{ clerk.delete: { url: https://one.acme.example/ } }] }]
    expect: { exit: 2, code: ENV_NOT_APPROVED, status: awaiting, stops: [{ step: cb, cause: drift }] }
  - command: approve $digest
    as: robin
    expect: { status: complete, clerk: [https://one.acme.example/] }
