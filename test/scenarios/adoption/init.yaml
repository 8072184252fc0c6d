name: Resources found by init get keep lines, are recorded as adopted and survive a destroy
world:
  - vercel.add: { key: THEIRS, branch: feat, value: theirs }
  - neon.create: { name: by-hand }
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: env, adapter: vercel, op: env, branch: feat, values: { OURS: x } }
steps:
  - open: feat
    expect: { status: complete, lines: { db: applied, env: applied } }
  - command: init --adopt NOTHING
    expect: { exit: 2, code: USAGE, says: [NOTHING, "env:preview:feat:THEIRS"] }
  - command: init
    expect: { exit: 0, writes: 0 }
  - push: true
    expect:
      status: complete
      writes: 0
      lines: { db: unchanged, env: unchanged, env-preview-feat: unchanged, branch-by-hand: unchanged }
      ledger: { env-preview-feat: ["adopted env:preview:feat:THEIRS"], branch-by-hand: ["adopted branch:by-hand"] }
      drift: []
  - command: init
    expect: { exit: 0, writes: 0, says: No resources to adopt }
  - close: true
    expect: { status: complete, vercel: { THEIRS@preview/feat: theirs }, neon: [by-hand] }
