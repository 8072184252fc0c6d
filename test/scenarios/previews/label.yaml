name: Previews, a required label creates the preview and its removal destroys it
rules: [P13]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.scope}" }
policy: { version: 1, environments: { preview: { previews: { label: preview } } } }
steps:
  - open: feat
    expect:
      runs: [skipped]
      requests: 0
      comment: ["No preview: label missing", "add the label `preview`"]
      check: { conclusion: neutral, title: "No preview: label missing" }
  - label: bug
    expect: { runs: [] }
  - comment: /lockkeeper retry
    expect: { runs: [skipped], neon: [] }
  - label: Preview
    twice: true
    expect: { runs: [complete], neon: [pr-1], check: success, comment: ["Applied: 1 created", "!fresh"] }
  - label: Preview
    expect: { runs: [superseded], requests: 0, comment: "Applied: 1 created" }
  - unlabel: Preview
    expect:
      {
        kind: destroy,
        status: complete,
        neon: [],
        check: { conclusion: neutral, title: "Preview removed: label missing" },
      }
  - schedule: 15
    expect: { runs: [] }
  - label: preview
    expect: { neon: [pr-1], check: success, comment: "its data is fresh" }
  - push: true
    expect: { status: complete, comment: "!fresh" }
  - close: true
    expect: { kind: destroy, status: complete, neon: [] }
