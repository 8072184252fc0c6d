name: Absorb writes a visible live value into the plan file and resolves the drift
rules: [I1, I3]
policy:
  version: 1
  environments:
    preview: { drift: { show: ["vercel.env#values.MODE"] } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: preview, OTHER: one } }
steps:
  - open: feat
    expect: { status: complete }
  - command: absorb env
    expect: { exit: 1, code: NOTHING_TO_ABSORB, writes: 0 }
  - command: absorb nothing
    expect: { exit: 2, code: USAGE }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - command: plan
    expect: { exit: 1, says: ["by-hand"], writes: 0 }
  - command: absorb env
    expect: { exit: 0, says: ["values.MODE", '"preview" → "by-hand"'], writes: 0 }
  - push: true
    expect:
      { status: complete, lines: { env: unchanged }, drift: [], vercel: { MODE@preview/feat: by-hand }, writes: 0 }
  - edit: [{ vercel.set: { key: OTHER, branch: feat, value: not-for-the-page } }]
  - command: absorb env
    expect:
      { exit: 1, code: CANNOT_ABSORB, says: ["is hidden", "vercel.env#values.OTHER", "!not-for-the-page"], writes: 0 }
  - edit:
      - vercel.set: { key: OTHER, branch: feat, value: one }
      - vercel.set: { key: MODE, branch: feat, value: "postgres://kim:what-somebody-pasted@db.acme.example/shop" }
  - command: absorb env
    expect: { exit: 1, code: CANNOT_ABSORB, says: ["is hidden", "!what-somebody-pasted"], writes: 0 }
