name: A line waits for a held state lock, then fails with its holder and age
rules: [P9]
policy:
  version: 1
  environments:
    preview: { stacks: {} }
    production: { stacks: {}, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }
steps:
  - stack: { lock: { who: ada@desk, since: "2026-01-01T00:00:00Z" } }
  - open: feat
    expect:
      status: failed
      lines: { net: { status: failed, code: TOOL_LOCKED } }
      comment: ["held by ada", "!not undone"]
      kept: []
      managed: 0
  - stack: { lock: null }
  - push: true
    expect: { status: complete }
