name: A commit that changes a literal requests approval again, and the CLI shows both values
host: machine
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: classic } }
steps:
  - main: true
    unheard: true
  - command: apply --env production
    expect: { exit: 2, code: ENV_NOT_APPROVED, says: ["!Otherwise"] }
  - minutes: 1
  - main: true
    unheard: true
    plan:
      - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: modern } }
  - command: apply --env production
    expect: { exit: 2, code: ENV_NOT_APPROVED, says: [Changed since plan, '"classic", now "modern"'], writes: 0 }
