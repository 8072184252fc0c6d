name: A GitHub rate limit delays the retry without blocking a function
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    chaos: [{ provider: github, on: "GET /**/contents/**", fail: { status: 429, retryAfter: 120 } }]
    expect: { status: complete, neon: [feat], codes: [PROVIDER_AGAIN] }
