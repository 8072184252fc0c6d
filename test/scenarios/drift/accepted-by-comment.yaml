name: A comment accepts a line's drift on its pull request
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: preview } }]
steps:
  - open: feat
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - comment: /lockkeeper accept env until 3d the vendor asked for it
    expect:
      status: complete
      lines: { env: { status: unchanged, notes: { accepted: "~the vendor asked for it" } } }
      vercel: { MODE@preview/feat: by-hand }
