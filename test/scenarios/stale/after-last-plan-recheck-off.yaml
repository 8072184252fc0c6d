name: A line detects a change made after the last plan (recheck off)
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
  - command: approve $digest
    as: robin
    meanwhile:
      at: PATCH /**/env/*
      do: [{ edit: [{ clerk.delete: { url: https://one.acme.example/ } }] }]
    expect:
      exit: 2
      status: awaiting
      writes: ["PATCH /**/env/*", POST /v13/deployments]
      questions: 2
      stale: ['{"step":"cb","cause":"drift","approved":"#2","replanned":"#3","differs":true}']
  - command: approve $digest
    as: robin
    expect: { status: complete, questions: 2, writes: [POST /redirect_urls] }
