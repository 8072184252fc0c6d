name: A policy change on the default branch is not attributed to the pull request
plan: [{ id: db, adapter: neon, op: branch, name: feat }]
steps:
  - open: feat
    expect: { status: complete, comment: "!lockkeeper.yaml" }
  - policy: { version: 1, environments: { preview: { expires: 2h } } }
  - push: true
    expect: { status: complete, comment: "!lockkeeper.yaml" }
