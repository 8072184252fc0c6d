name: A step that is confirmed with new values names the undo that it drops
plan:
  - &dns {
      id: dns,
      adapter: manual,
      op: step,
      title: Set DNS,
      vars: { host: one },
      instructions: "Add {host}.",
      undo: "Delete {host}.",
    }
steps:
  - open: feat
  - comment: /lockkeeper confirm dns
  - push: true
    plan: [{ <<: *dns, vars: { host: two } }]
  - comment: /lockkeeper confirm dns
    expect: { status: complete, comment: Delete one }
