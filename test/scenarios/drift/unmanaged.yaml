name: A plan reports unmanaged resources but not those of another scope
plan: [{ id: env, adapter: vercel, op: env, branch: "*", values: { ONE: a } }]
steps:
  - open: first
  - open: second
    plan: [{ id: env, adapter: vercel, op: env, branch: "*", values: { TWO: b } }]
  - edit: [{ vercel.add: { key: LOOSE, value: somebodys } }]
  - command: plan
    on: second
    expect:
      exit: 0
      lines: { env: unchanged }
      writes: 0
      drift: [{ kind: unmanaged, line: env, key: "env:preview:*:LOOSE" }]
