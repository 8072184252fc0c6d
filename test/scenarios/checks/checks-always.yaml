name: With checks set to always, a commit without a plan file gets a neutral check
policy: { version: 1, checks: always }
plan: none
steps:
  - open: feat
    expect: { runs: [], writes: 0, check: { conclusion: neutral, title: "No plan file" } }
  - main: true
    expect: { runs: [], check: { conclusion: neutral, title: "No plan file" } }
