name: Invalid GitHub responses are retried and then reported
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    chaos: [{ provider: github, on: "GET /**/contents/**", times: 2, fail: { status: 502 } }]
    expect: { status: complete, neon: [feat] }
