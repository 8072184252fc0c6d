name: Previews, the note says what keeps a preview under rules that are newer than it
rules: [P13]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.scope}" }
policy: { version: 1, events: { push: [] }, environments: { preview: { previews: { idle: 2d } } } }
steps:
  - main: true
  - { open: { branch: feat, draft: true }, files: { README.md: new } }
  - policy:
      version: 1
      events: { push: [] }
      environments: { preview: { previews: { idle: 2d, label: preview, drafts: false } } }
  - schedule: 2200
    expect:
      comment: [Expires soon, "first add the label `preview`, then mark the pull request as ready", "!To keep it, push"]
  - { label: preview, expect: { neon: [pr-1] } }
  - { draft: false, expect: { neon: [pr-1] } }
  - { comment: /lockkeeper retry, expect: { neon: [pr-1], comment: ["To keep it, push", "!Expires soon"] } }
  - policy:
      version: 1
      events: { push: [] }
      plans: [{ name: main, path: release.plan.yaml, paths: [web] }]
      environments: { preview: { previews: { idle: 2d } } }
  - { schedule: 15, expect: { comment: "first push a change to one of the plan’s `paths`" } }
  - { schedule: 15, expect: { runs: [], comment: "first push a change" } }
  - { push: true, files: { web/a.ts: a }, expect: { neon: [pr-1], comment: "!The policy has changed" } }
