name: Previews, a pull request that touches no path is not asked for the label
rules: [P13]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.scope}" }
policy:
  version: 1
  events: { push: [] }
  plans: [{ name: main, path: release.plan.yaml, paths: [web] }]
  environments: { preview: { previews: { label: preview } } }
steps:
  - main: true
  - open: feat
    files: { api/a.ts: a }
    expect:
      { runs: [skipped], comment: "!Lockkeeper", check: { conclusion: neutral, title: "none of the plan’s paths" } }
  - { schedule: 15, expect: { runs: [] } }
  - { push: true, files: { web/a.ts: a }, expect: { runs: [skipped], comment: "add the label `preview`" } }
  - { schedule: 15, expect: { runs: [] } }
  - { label: preview, expect: { neon: [pr-1] } }
