name: Another line's resource is not drift, and an unmanaged one is reported once
plan:
  - { id: one, adapter: vercel, op: env, branch: "*", values: { ONE: a } }
  - { id: two, adapter: vercel, op: env, branch: "*", values: { TWO: b } }
steps:
  - open: feat
    expect: { status: complete }
  - edit: [{ vercel.add: { key: THREE, value: somebodys } }, { vercel.add: { key: LOOSE, value: somebodys } }]
  - open: other
    plan:
      - { id: one, adapter: vercel, op: env, branch: "*", values: { FOUR: a } }
      - { id: three, adapter: vercel, op: env, branch: "*", values: { THREE: b } }
    expect: { status: failed, lines: { three: { code: ADOPT_REQUIRED } } }
  - command: plan
    expect:
      exit: 1
      lines: { one: create, three: { code: ADOPT_REQUIRED } }
      drift: [{ kind: unmanaged, key: "env:preview:*:LOOSE" }]
      writes: 0
