name: Without the rollback key an update stays until it is restored on this machine
rules: [I1, I2]
host: machine
plan:
  - { id: env, adapter: vercel, op: env, values: { MODE: old } }
steps:
  - open: feat
  - push: true
    plan:
      - { id: env, adapter: vercel, op: env, values: { MODE: new } }
      - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [env] }
    chaos: [{ provider: clerk, on: POST /redirect_urls, fail: { status: 422, message: no } }]
    expect: { status: failed, vercel: { MODE@preview/feat: new }, notUndone: [~MODE] }
  - command: undo $run --restore
    expect:
      { exit: 0, says: [Restored values in 1 line, "!forgotten"], vercel: { MODE@preview/feat: old }, notUndone: [] }
