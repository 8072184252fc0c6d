name: An override adopts a resource once, and closing the pull request restores it
rules: [I1]
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - edit: [{ vercel.add: { key: MODE, branch: feat, value: canary-found-8e1c4b7a60, type: plain } }]
  - open: feat
    expect:
      status: failed
      lines: { env: { status: blocked, code: ADOPT_REQUIRED, says: ["`lockkeeper resource adopt env --pr", keep] } }
      writes: 0
      comment: [/lockkeeper adopt env]
  - command: adopt env
    expect:
      exit: 0
      status: complete
      lines: { env: { status: applied, notes: { adopted: "~MODE" } } }
      vercel: { MODE@preview/feat: ours }
  - push: true
    plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours again } }]
    expect: { status: complete, lines: { env: applied } }
  - close: true
    expect:
      status: complete
      vercel: { MODE@preview/feat: canary-found-8e1c4b7a60 }
      managed: 0
      kept: ["~original value restored"]
      comment: [original value restored]
