name: Ignore rules do not apply when the plan itself changes the value
policy:
  version: 1
  environments:
    preview:
      drift: { ignore: [{ line: env, reason: the vendor turns it on and off }] }
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }]
steps:
  - open: feat
    expect: { status: complete }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by hand } }]
  - push: true
    plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: new } }]
    expect:
      status: failed
      lines: { env: { status: blocked, code: DRIFT_CHANGED } }
      vercel: { MODE@preview/feat: by hand }
