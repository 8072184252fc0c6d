name: A plan shown by digest lists its bound effects, exclusions and visible values
rules: [I1]
world: [{ vercel.add: { key: MENU, target: production, value: long } }]
plan:
  - id: env
    adapter: vercel
    op: env
    target: production
    values: { APP_MODE: classic, MENU: { keep: true }, STRIPE_KEY: { secret: env://STRIPE_KEY } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: "${lines.env.preview_url}/callback" }
steps:
  - main: true
    expect: { status: awaiting }
  - command: show $digest
    expect:
      exit: 0
      writes: 0
      requests: 0
      says:
        - 'values.APP_MODE: (none) → "classic"'
        - "values.STRIPE_KEY: (none) → (secret)"
        - "Ignored: values.MENU"
        - "read only"
        - "waiting for env.preview_url"
        - Approval request 1
        - "!canary"
  - command: show 0123456789ab
    expect: { exit: 2, code: NOT_FOUND }
  - command: show main
    expect: { exit: 2, code: USAGE, says: at least the first 12 }
  - command: diff $digest $digest
    expect: { exit: 0, says: The plans are identical }
  - object: { under: plans/, set: { environment: elsewhere } }
  - command: show $digest
    expect: { exit: 1, code: PLAN_CORRUPT }
