name: After a crash, a worker's write-only value is not drift, but a later external change is
rules: [P4]
secrets: { STRIPE_KEY: sk_live_write_dies_1 }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { STRIPE_KEY: { secret: env://STRIPE_KEY } } }
steps:
  - open: feat
    expect: { status: complete }
  - edit: [{ vercel.set: { key: STRIPE_KEY, branch: feat, value: sk_live_write_dies_1, type: sensitive } }]
  - command: apply --reconcile
    expect: { exit: 0, lines: { env: applied } }
  - secrets: { STRIPE_KEY: sk_live_write_dies_2 }
  - push: true
    fault: { of: provider.fetch, line: env, after: 1, is: after }
    expect: { status: complete, lines: { env: applied }, vercel: { STRIPE_KEY@preview/feat: sk_live_write_dies_2 } }
  - push: true
    expect: { status: complete, writes: 0, lines: { env: unchanged } }
  - minutes: 5
  - edit: [{ vercel.set: { key: STRIPE_KEY, branch: feat, value: by-hand, type: sensitive } }]
  - push: true
    expect: { status: failed, lines: { env: { status: blocked, code: DRIFT_CHANGED } } }
