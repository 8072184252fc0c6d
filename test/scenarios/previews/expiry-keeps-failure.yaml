name: Previews, expiry does not make a failed check pass
rules: [P13]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.scope}" }
policy: { version: 1, environments: { preview: { previews: { idle: 1d } } } }
steps:
  - open: feat
  - push: true
    plan: "version: 1\nchanges: nonsense"
    expect: { check: failure }
  - schedule: 1441
    expect: { neon: [], check: { conclusion: failure, title: Preview expired }, comment: "had not succeeded" }
