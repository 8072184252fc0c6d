name: Previews, expiry does not make a failed check pass
rules: [P13]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.scope}" }
policy: { version: 1, environments: { preview: { previews: { idle: 1d } } } }
steps:
  - open: feat
  - push: true
    chaos: [{ provider: neon, on: GET /projects/*/branches, fail: { status: 403 }, times: 1 }]
    expect: { check: failure }
  - schedule: 1441
    expect: { neon: [], check: { conclusion: failure, title: Preview expired }, comment: "had not succeeded" }
