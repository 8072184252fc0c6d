name: Previews, a draft has no preview, but its plan is validated
rules: [P13]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.scope}" }
policy: { version: 1, environments: { preview: { previews: { drafts: false } } } }
steps:
  - open: { branch: feat, draft: true }
    expect: { runs: [skipped], check: neutral, comment: "ready for review" }
  - draft: false
    expect: { runs: [complete], neon: [pr-1], check: success }
  - draft: true
    expect: { kind: destroy, neon: [], check: neutral, comment: "Preview removed: draft pull request" }
  - push: true
    plan: "version: 1\nchanges: nonsense"
    expect: { runs: [failed], check: failure, comment: [PLAN_INVALID, ready for review] }
  - draft: false
    expect: { runs: [failed], check: failure }
  - schedule: 15
    expect: { runs: [] }
