name: A renamed line that fails leaves no orphan to prune
rules: [I13]
plan:
  - { id: reports, adapter: neon, op: branch, name: reports }
steps:
  - open: feat
  - push: true
    plan: [{ id: renamed, adapter: neon, op: branch, name: reports }]
    chaos: [{ provider: neon, on: GET /projects/*/branches, times: 100, fail: { status: 400 } }]
    expect: { status: failed, drift: [] }
  - command: prune --all
    expect: { neon: [reports] }
