name: With issues disabled, releases still work and `runs` explains the missing dashboard
policy:
  version: 1
  events: { push: [preview] }
  dashboard: { enabled: true }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
world:
  - github.issues: { on: false }
steps:
  - main: true
    expect: { status: complete, lines: { env: applied }, codes: [ISSUES_OFF] }
  - command: runs
    expect:
      exit: 0
      says: ["Updates to the dashboard issue have failed since 2026", "ISSUES_OFF. Enable issues in the repository"]
