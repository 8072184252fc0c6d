name: Closing a pull request without resources calls no provider
plan: none
steps:
  - open: feat
    files: { notes.md: x }
  - close: true
    expect: { writes: 0, requests: 0 }
