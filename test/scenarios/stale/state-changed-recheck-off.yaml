name: A ledger change after approval needs a new approval, even for identical effects (recheck off)
rules: [I12]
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
  - item: { of: scope, sk: LEDGER#cb, set: { version: written-by-another } }
  - command: approve $digest
    as: robin
    expect:
      exit: 2
      status: awaiting
      writes: 0
      questions: 2
      stale: ['{"step":"guard","cause":"state","approved":"#2","replanned":"#3","differs":false}']
  - command: approve $digest
    as: robin
    expect: { status: complete, questions: 2, writes: ["PATCH /**/env/*", POST /v13/deployments] }
