name: A provider that never responds fails the run and leaves no untracked resource
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    chaos: [{ provider: neon, on: POST /projects/*/branches, hang: true, times: 9 }]
    expect: { status: failed, lines: { db: { status: failed, code: PROVIDER_TIMEOUT } }, managed: 0, neon: [] }
