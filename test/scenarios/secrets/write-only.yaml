name: A write-only value is compared with the last write until it is changed externally or rotated
secrets: { STRIPE_KEY: sk_live_write_only_1 }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { STRIPE_KEY: { secret: env://STRIPE_KEY } } }
steps:
  - open: feat
    expect: { status: complete }
  - edit: [{ vercel.set: { key: STRIPE_KEY, branch: feat, value: sk_live_write_only_1, type: sensitive } }]
  - push: true
    expect: { status: failed, lines: { env: { status: blocked, code: DRIFT_CHANGED } } }
  - command: apply --reconcile
    expect: { exit: 0, lines: { env: applied } }
  - push: true
    expect: { status: complete, writes: 0, lines: { env: unchanged } }
  - secrets: { STRIPE_KEY: sk_live_write_only_2 }
  - push: true
    expect: { status: complete, lines: { env: { status: applied, notes: { rotated: "~env://STRIPE_KEY" } } } }
  - push: true
    expect: { status: complete, writes: 0 }
  - edit: [{ vercel.set: { key: STRIPE_KEY, branch: feat, value: by-hand, type: sensitive } }]
  - push: true
    expect: { status: failed, lines: { env: { status: blocked, code: DRIFT_CHANGED } } }
