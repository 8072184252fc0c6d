name: Lines sharing a location do not report each other's resources, and report unmanaged ones once
world:
  - vercel.add: { key: WANTED, branch: feat, value: theirs }
  - vercel.add: { key: NOBODYS, branch: feat, value: theirs }
plan:
  - { id: one, adapter: vercel, op: env, branch: feat, values: { FIRST: x } }
  - { id: two, adapter: vercel, op: env, branch: feat, values: { WANTED: { keep: true } } }
steps:
  - open: feat
    unheard: true
  - command: plan
    expect:
      lines: { one: create, two: unchanged }
      drift: [{ kind: unmanaged, key: "env:preview:feat:NOBODYS" }]
