name: An override ends with its run, even if the run fails before reaching the line
rules: [I5]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours }, depends_on: [db] }
steps:
  - edit: [{ vercel.add: { key: MODE, branch: feat, value: theirs } }]
  - open: feat
    expect: { status: failed, lines: { env: { code: ADOPT_REQUIRED } } }
  - command: adopt env
    chaos: [{ provider: neon, on: POST /projects/*/branches, fail: { status: 403 } }]
    expect: { exit: 1, status: failed, vercel: { MODE@preview/feat: theirs } }
  - push: true
    expect:
      status: failed
      lines: { env: { status: blocked, code: ADOPT_REQUIRED } }
      vercel: { MODE@preview/feat: theirs }
  - command: retry $run
    expect: { lines: { env: { code: ADOPT_REQUIRED } }, vercel: { MODE@preview/feat: theirs } }
  - command: adopt env
    expect: { exit: 0, status: complete, vercel: { MODE@preview/feat: ours } }
