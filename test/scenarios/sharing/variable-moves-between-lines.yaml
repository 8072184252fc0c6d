name: A variable that moves to another line of the plan is no orphan, and its new line can change it
rules: [I13, P4]
plan: [{ id: a, adapter: vercel, op: env, values: { A: one, B: one, C: one } }]
steps:
  - open: feat
  - push: true
    unheard: true
    plan:
      - { id: a, adapter: vercel, op: env, values: { A: two } }
      - { id: b, adapter: vercel, op: env, values: { B: one, C: two } }
  - command: plan
    expect: { exit: 0, drift: [], lines: { a: update, b: update } }
  - command: apply
    expect:
      status: complete
      drift: []
      managed: 3
      vercel: { A@preview/feat: two, B@preview/feat: one, C@preview/feat: two }
  - command: prune a
    expect: { code: USAGE, writes: 0 }
  - close: true
    expect: { status: complete, managed: 0, vercel: {} }
