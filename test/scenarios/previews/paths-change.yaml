name: Previews, a skipped plan starts when its paths or the base branch change
rules: [P13]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.scope}" }
policy:
  version: 1
  events: { push: [] }
  plans: [{ name: main, path: release.plan.yaml, paths: [web] }]
steps:
  - main: true
  - { open: lower, files: { web/a.ts: a }, expect: { neon: [pr-1] } }
  - edit: [{ github.push: { branch: upper, from: lower, files: { notes.md: a } } }]
  - { open: { branch: upper, base: lower }, expect: { runs: [skipped] } }
  - { base: main, expect: { neon: [pr-1, pr-2] } }
  - { open: api, files: { api/a.ts: a }, expect: { runs: [skipped] } }
  - { open: docs, files: { docs/a.md: a }, expect: { runs: [skipped] } }
  - { close: true, expect: { runs: [] } }
  - policy: { version: 1, events: { push: [] }, plans: [{ name: main, path: release.plan.yaml, paths: [api, docs] }] }
  - { schedule: 15, expect: { runs: [complete], neon: [pr-1, pr-2, pr-3] } }
  - { schedule: 15, expect: { runs: [] } }
