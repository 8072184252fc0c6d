name: A crash before a create leaves only an intent, and the retry creates once
rules: [P4]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    fault: { of: provider.fetch, after: 1, line: db, is: before }
    expect: { status: complete, neon: [feat], writes: 2 }
