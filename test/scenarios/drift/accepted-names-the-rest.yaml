name: An accepted line lists the other changes that it skips
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - open: feat
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - command: accept env --until 5d --reason why
    expect: { exit: 0, lines: { env: { status: unchanged, notes: { accepted: "~accepted by kim: why" } } } }
  - push: true
    plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours, NEW: n } }]
    expect:
      {
        status: complete,
        lines: { env: { status: unchanged, notes: { accepted: "~also not applied until then: Vercel variable NEW" } } },
        comment: ["also not applied until then", NEW],
        writes: 0,
        vercel: { NEW@preview/feat: null },
      }
