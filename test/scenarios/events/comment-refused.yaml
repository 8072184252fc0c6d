name: A comment rejected by GitHub is logged and does not fail the run
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    chaos: [{ provider: github, on: "POST /**/comments", times: 99, fail: { status: 422 } }]
    expect: { status: complete, neon: [feat], codes: [SURFACE_FAILED] }
  - push: true
    expect: { status: complete, comment: Nothing to change }
