name: An override with nothing to adopt is reported and does not apply to later runs
rules: [I5]
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - open: feat
    expect: { status: complete }
  - command: adopt env
    expect:
      exit: 1
      status: failed
      code: NOTHING_TO_ADOPT
      lines: { env: { status: blocked, says: [Line env has nothing to adopt] } }
      writes: 0
  - comment: /lockkeeper adopt env
    expect: { status: failed, lines: { env: { code: NOTHING_TO_ADOPT } }, writes: 0, comment: [NOTHING_TO_ADOPT] }
  - edit: [{ vercel.add: { key: MORE, branch: feat, value: theirs } }]
  - push: true
    plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours, MORE: ours } }]
    expect:
      status: failed
      lines: { env: { status: blocked, code: ADOPT_REQUIRED } }
      writes: 0
      vercel: { MODE@preview/feat: ours, MORE@preview/feat: theirs }
