name: An override adopts only the reported resources and values
rules: [I5]
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours, MORE: ours } }]
steps:
  - edit: [{ vercel.add: { key: MODE, branch: feat, value: theirs } }]
  - open: feat
    expect: { status: failed, lines: { env: { code: ADOPT_REQUIRED } } }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: theirs again } }]
  - command: adopt env
    expect:
      exit: 1
      lines: { env: { status: blocked, code: ADOPT_REQUIRED, says: [differs from what was shown] } }
      writes: 0
  - edit: [{ vercel.add: { key: MORE, branch: feat, value: more of theirs } }]
  - comment: /lockkeeper adopt env
    expect:
      status: failed
      lines: { env: { status: blocked, code: ADOPT_REQUIRED, says: [differs from what was shown] } }
      writes: 0
  - command: adopt env
    expect:
      exit: 0
      status: complete
      lines: { env: { status: applied, notes: { adopted: "~MORE" } } }
      vercel: { MODE@preview/feat: ours, MORE@preview/feat: ours }
