name: Previews, a plan runs only while the pull request as a whole changes its paths
rules: [P13]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.scope}" }
policy:
  version: 1
  events: { push: [] }
  plans: [{ name: main, path: release.plan.yaml, paths: [apps/web, "!**/*.md"] }]
steps:
  - { main: true, files: { apps/web/a.ts: a, apps/web/b.ts: b, apps/api/c.ts: c } }
  - open: feat
    files: { apps/api/c.ts: changed, apps/web/README.md: new }
    expect:
      {
        runs: [skipped],
        requests: 0,
        comment: "!Lockkeeper",
        check: { conclusion: neutral, title: "none of the plan’s paths" },
      }
  # The default branch moving on is not part of the pull request.
  - { main: true, files: { apps/web/b.ts: newer } }
  - { push: true, on: feat, expect: { runs: [skipped] } }
  - { push: true, files: { apps/web/a.ts: changed }, expect: { runs: [complete], neon: [pr-1] } }
  - { push: true, files: { apps/api/c.ts: again }, expect: { runs: [complete], neon: [pr-1] } }
  - minutes: 1
  - push: true
    files: { apps/web/a.ts: a }
    expect: { kind: destroy, neon: [], check: neutral, comment: "Preview removed: none of the plan’s paths changed" }
  - { schedule: 15, expect: { runs: [] } }
  # A file renamed out of the paths.
  - { push: true, files: { apps/web/a.ts: null, apps/api/a.ts: a }, expect: { neon: [pr-1] } }
  - { close: true, expect: { neon: [] } }
  - { open: other, files: { README.md: new }, expect: { runs: [skipped] } }
  - push: true
    chaos: [{ provider: github, on: GET /repos/*/*/compare/*, fail: { status: 422 } }]
    expect: { runs: [complete], neon: [pr-2] }
  - { close: true, expect: { neon: [] } }
  - open: renamed
    plan: [{ id: db, adapter: neon, op: branch, name: renamed }]
    expect: { neon: [renamed] }
