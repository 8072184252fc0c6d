name: A line that adopts and whose secret was rotated says both
plan: [{ id: env, adapter: vercel, op: env, values: { K: { secret: env://STRIPE_KEY } } }]
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { exit: 0 }
  - secrets: { production/STRIPE_KEY: canary-rotated-91ab22 }
  - edit: [{ vercel.add: { key: MODE, target: production, value: theirs, type: sensitive } }]
  - main: true
    plan: [{ id: env, adapter: vercel, op: env, values: { K: { secret: env://STRIPE_KEY }, MODE: ours } }]
    expect: { status: awaiting, lines: { env: { status: adopt, notes: { rotated: "*", adopts: "*" } } } }
