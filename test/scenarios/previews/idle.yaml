name: Previews, an idle preview is announced, removed, and brought back only on request
rules: [P13]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.scope}" }
policy: { version: 1, environments: { preview: { previews: { idle: 7d } } } }
steps:
  - open: feat
    expect: { comment: ["will be removed after", "!Expires soon"], check: { says: "will be removed after" } }
  - schedule: 8000
    expect: { runs: [], comment: "!Expires soon" }
  - schedule: 1000
    expect: { runs: [], comment: ["Expires soon", "Applied: 1 created"] }
  - comment: /lockkeeper retry
    expect: { runs: [complete], writes: 0, comment: "!Expires soon" }
  - schedule: 9000
    expect: { runs: [], neon: [pr-1], comment: "Expires soon" }
  - schedule: 1100
    expect:
      kind: destroy
      status: complete
      neon: []
      comment: ["Preview expired", "/lockkeeper retry", "!Expires soon"]
      check: { conclusion: neutral, title: Preview expired }
  - command: show --pr 1
    expect: { says: "Preview: expired" }
  - label: bug
    expect: { runs: [] }
  - base: main
    expect: { runs: [] }
  - schedule: 15
    expect: { runs: [] }
  - night: true
    expect: { runs: [] }
  # The webhook of a reopening that happened long ago.
  - reopen: true
    expect: { runs: [skipped], neon: [], comment: "Preview expired" }
  - comment: /lockkeeper retry
    expect: { runs: [complete], neon: [pr-1], comment: "its data is fresh", check: success }
  - schedule: 10100
    expect: { neon: [] }
  - push: true
    expect: { runs: [complete], neon: [pr-1], comment: "its data is fresh" }
  - schedule: 10100
    expect: { neon: [] }
  - close: true
  - reopen: true
    expect: { runs: [complete], neon: [pr-1] }
