name: A newer commit supersedes a waiting one, and a close removes the preview without waiting
rules: [P18]
policy:
  version: 1
  environments:
    preview:
      wait_for: [test]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
steps:
  - open: feat
  - ciCheck: { name: test }
    unheard: true
  - schedule: 15
    expect: { status: complete, neon: [preview] }
  - push: true
  - minutes: 1
  - push: true
    expect: { runs: [superseded, preparing] }
  - ciCheck: { name: test, earlier: true }
    expect: { writes: 0 }
  - close: true
    expect: { kind: destroy, status: complete, neon: [] }
  - ciCheck: { name: test }
    expect: { writes: 0, neon: [] }
