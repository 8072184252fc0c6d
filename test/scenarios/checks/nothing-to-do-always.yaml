name: With checks set to always, an event without an environment gets a neutral check
policy: { version: 1, checks: always, events: { pull_request: [], push: [] } }
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    expect: { runs: [], writes: 0, check: { conclusion: neutral, title: "Nothing to do" } }
