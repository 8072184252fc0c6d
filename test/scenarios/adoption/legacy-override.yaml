name: An unbound override from an older version is readable and adopts nothing
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - edit: [{ vercel.add: { key: MODE, branch: feat, value: theirs } }]
  - open: feat
    expect: { status: failed, lines: { env: { code: ADOPT_REQUIRED } } }
  - command: adopt env
    expect: { exit: 0 }
  - item: { of: scope, sk: LIFT#env, remove: [for, found] }
  - edit: [{ vercel.add: { key: MORE, branch: feat, value: theirs } }]
  - push: true
    plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours, MORE: ours } }]
    expect:
      status: failed
      lines: { env: { code: ADOPT_REQUIRED } }
      writes: 0
      vercel: { MODE@preview/feat: ours, MORE@preview/feat: theirs }
  - command: adopt env
    expect: { exit: 0, status: complete, vercel: { MODE@preview/feat: ours, MORE@preview/feat: ours } }
