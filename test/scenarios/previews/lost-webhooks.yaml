name: Previews, the sweep makes up for lost label and draft events
rules: [P13]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.scope}" }
policy: { version: 1, environments: { preview: { previews: { label: preview, drafts: false } } } }
steps:
  - open: feat
    expect: { runs: [skipped] }
  - { label: preview, unheard: true }
  - schedule: 15
    expect: { runs: [complete], neon: [pr-1], check: success }
  - { draft: true, unheard: true }
  - schedule: 15
    expect: { kind: destroy, neon: [], check: neutral }
  - { draft: false, unheard: true }
  - schedule: 15
    expect: { runs: [complete], neon: [pr-1], comment: fresh }
  - { unlabel: preview, unheard: true }
  - schedule: 15
    expect: { kind: destroy, neon: [] }
  - schedule: 15
    expect: { runs: [] }
  - policy: { version: 1 }
  - schedule: 15
    expect: { runs: [complete], neon: [pr-1] }
