name: Previews, a new rule removes no existing preview without notice
rules: [P13]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.scope}" }
policy: { version: 1 }
steps:
  - open: feat
  - policy: { version: 1, environments: { preview: { previews: { idle: 4d, label: preview } } } }
  - schedule: 20000
    expect: { runs: [], neon: [pr-1], comment: ["Expires soon", "Applied: 1 created"] }
  - policy: { version: 1, environments: { preview: { previews: { label: preview } } } }
  - schedule: 2000
    expect: { runs: [], neon: [pr-1], comment: ["!Expires soon", "!will be removed"] }
  - push: true
    expect: { kind: destroy, neon: [], comment: "label missing" }
