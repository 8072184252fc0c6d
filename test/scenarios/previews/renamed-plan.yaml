name: Previews, a renamed plan leaves the comment
rules: [P13]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.scope}" }
policy:
  version: 1
  events: { push: [] }
  plans: [{ name: web, path: release.plan.yaml }]
  environments: &limits { preview: { previews: { label: preview, max: 1 } } }
steps:
  - open: { branch: one, labels: [preview] }
  - open: { branch: two, labels: [preview] }
  - policy:
      { version: 1, events: { push: [] }, plans: [{ name: shop, path: release.plan.yaml }], environments: *limits }
  - { schedule: 15, expect: { comment: ["`shop`", Waiting for a free place, "!`web`"] } }
  - { comment: /lockkeeper retry, on: one, expect: { runs: [complete], neon: [pr-1], comment: ["`shop`", "!`web`"] } }
  - { unlabel: preview, expect: { neon: [pr-2], comment: ["`shop`", "!`web`"] } }
  - policy: { version: 1, events: { push: [] }, plans: [{ name: web, path: release.plan.yaml }] }
  - minutes: 1
  - { push: true, on: two, expect: { neon: [pr-2], comment: ["`web`", "!`shop`"] } }
