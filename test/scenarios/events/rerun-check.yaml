name: Re-run on the check of a failed run starts a run for the same commit
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    chaos: [{ provider: neon, on: POST /projects/*/branches, fail: { status: 500 } }]
    expect: { status: failed, check: failure }
  - rerun: check
    expect: { status: complete, neon: [feat], check: success }
