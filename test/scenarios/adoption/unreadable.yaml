name: Overwriting an unreadable value warns first, and a destroy cannot restore it
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - edit: [{ vercel.add: { key: MODE, branch: feat, value: theirs, type: sensitive } }]
  - open: feat
    expect: { status: failed, lines: { env: { code: ADOPT_REQUIRED, says: [cannot be restored] } } }
  - command: adopt env
    expect: { exit: 0, status: complete }
  - close: true
    expect: { status: complete, managed: 0, kept: ["~could not be read"], writes: 0 }
